/** The files with which a service manager starts {@code starling up} for a user. This package is not public API. */
@NullMarked
package dev.starling.node.service;

import org.jspecify.annotations.NullMarked;
