/**
 * Transfers files between contacts, without a code: {@link dev.starling.node.inbox.Delivery} sends and
 * {@link dev.starling.node.inbox.Inbox} receives. The protocol and the stored files are described in docs/protocol/contacts.md. This
 * package is not public API.
 */
@NullMarked
package dev.starling.node.inbox;

import org.jspecify.annotations.NullMarked;
