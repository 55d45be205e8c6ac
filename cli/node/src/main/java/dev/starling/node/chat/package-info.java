/**
 * Private messages between two contacts, which wait on the writer's disk until the reader has stored them.
 * {@link dev.starling.node.chat.PrivateChat} is a user's side of one conversation, and {@link dev.starling.node.chat.ChatService} receives
 * and delivers for all contacts in the background. The protocol is described in docs/protocol/contacts.md. This
 * package is not public API.
 */
@NullMarked
package dev.starling.node.chat;

import org.jspecify.annotations.NullMarked;
