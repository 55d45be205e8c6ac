/** The times on which several components of the protocol must agree. This package depends on no other one of the module. */
@NullMarked
package dev.starling.internal.srp.timing;

import org.jspecify.annotations.NullMarked;
