/**
 * The web page through which browsers on the local network download and upload files ({@code starling send --page}).
 */
@NullMarked
package dev.starling.net.page;

import org.jspecify.annotations.NullMarked;
