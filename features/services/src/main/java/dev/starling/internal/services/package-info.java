/** Waiting, deadlines and error reporting for the services of this module. */
@NullMarked
package dev.starling.internal.services;

import org.jspecify.annotations.NullMarked;
