/** What {@code starling init} stores for a user: the identity, the configuration and the contacts. */
@NullMarked
package dev.starling.cli.profile;

import org.jspecify.annotations.NullMarked;
