/** Waiting, deadlines and error reporting for the services of this module. This package is not public API. */
@NullMarked
package dev.starling.services;

import org.jspecify.annotations.NullMarked;
