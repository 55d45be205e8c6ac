/**
 * Transfers files between contacts, without a code: {@link dev.starling.node.inbox.Delivery} sends and
 * {@link dev.starling.node.inbox.Inbox} receives. The protocol is described in docs/protocol/contacts.md. This
 * package is not public API.
 *
 * <p>It stores these files, where {@code DATA} is the folder of the identity:
 *
 * <ul>
 *   <li>{@code INBOX/.starling-partial/KEY/}: The staging folder. {@code KEY} is a hash of the sender and of the listing's names and
 *       sizes.
 *   <li>{@code INBOX/.starling-partial-TAG/KEY/}: The same, if the usual folder belongs to another user. {@code TAG} is a hash of the path
 *       of {@code DATA}.
 *   <li>{@code …/origin}: Three lines: {@code TAG}, the sender's peer id and the transfer's name. It is optional.
 *   <li>{@code …/record}: The id in hexadecimal, a line break, and the final name if it is known
 *   <li>{@code …/data.part}, {@code …/data.part.has}: A partial download
 *   <li>{@code DATA/transfers/received/SENDER/ID}: A receipt, which is empty
 *   <li>{@code DATA/transfers/unconfirmed/KEY}: The 16 bytes of an id. {@code KEY} is a hash of the receiver, the listing and the files'
 *       status change times. The newest 1,000 are kept.
 * </ul>
 */
@NullMarked
package dev.starling.node.inbox;

import org.jspecify.annotations.NullMarked;
