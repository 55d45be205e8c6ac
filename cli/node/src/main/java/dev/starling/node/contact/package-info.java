/** The streams between a profile and one of its contacts. */
@NullMarked
package dev.starling.node.contact;

import org.jspecify.annotations.NullMarked;
