/** The streams between a profile and one of its contacts. This package is not public API. */
@NullMarked
package dev.starling.node.contact;

import org.jspecify.annotations.NullMarked;
