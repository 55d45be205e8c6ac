/** The files with which a service manager starts {@code starling up} for a user. */
@NullMarked
package dev.starling.node.service;

import org.jspecify.annotations.NullMarked;
