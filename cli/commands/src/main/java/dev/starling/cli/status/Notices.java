package dev.starling.cli.status;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.VisibleEscapes;
import dev.starling.cli.session.ProfileStatusFields;
import dev.starling.internal.core.text.SizeText;
import dev.starling.node.chat.ChatBacklog;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.inbox.NewFiles;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.peer.PeerException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The part of the status that needs the user's attention: problems, unconfirmed removals, waiting messages and the inbox. */
public final class Notices {
    private static final int PARTIALS_SHOWN = 10;
    private static final int FILES_SHOWN = 5;

    /** The lines of text for each JSON event. Two sources may report the same problem. */
    private final Map<String, List<String>> events = new LinkedHashMap<>();

    Notices() {}

    /** Adds what a process has reported. */
    void add(JsonNode status) {
        status.path(ProfileStatusFields.PROBLEMS).forEach(problem -> addProblem(problem.asString()));
        if (status.has(ProfileStatusFields.INBOX)) {
            addInbox(status.path(ProfileStatusFields.INBOX));
        }
    }

    public void addProblem(String sentence) {
        events.put(new ProblemEvent(sentence).toJson(), List.of("problem: " + sentence));
    }

    /** Adds what the profile's files show, whether or not a process runs. */
    void addProfile(UserFolders folders) {
        folders.foreignFiles().forEach(this::addProblem);
        Contacts contacts = new WatchedContacts(
                        Optional.of(folders.contactsFile()), () -> Contacts.read(folders), this::addProblem)
                .current();
        addFleet(contacts.fleet());
        try {
            if (Files.isDirectory(folders.data())) {
                ChatBacklog.readAll(folders.data())
                        .forEach(chat ->
                                chat.problem().ifPresentOrElse(this::addProblem, () -> addChat(chat, contacts)));
                addFiles(new NewFiles(folders.data()).read(Instant.now()), contacts);
            }
        } catch (PeerException e) {
            addProblem(String.valueOf(e.getMessage()));
        }
    }

    private void addFleet(FleetState state) {
        state.active().stream()
                .flatMap(fleet -> fleet.members().stream())
                .filter(one -> state.revoked().contains(one.id()))
                .forEach(
                        one -> addProblem(
                                one.name()
                                        + " is refused, because an earlier fleet has removed it; to admit it, delete fleet.list and join again"));
        if (state.membership().isPresent() && state.active().isEmpty()) {
            addProblem("this machine has been removed from its fleet; run 'starling fleet leave'");
        }
        state.active()
                .ifPresent(fleet -> fleet.removed().forEach(machine -> {
                    List<String> unconfirmed = fleet.unconfirmed(machine.id());
                    if (!unconfirmed.isEmpty()) {
                        events.put(
                                new RemovalEvent(machine.name(), machine.id().toString(), unconfirmed).toJson(),
                                List.of("removal of " + machine.name() + ": not confirmed by "
                                        + String.join(", ", unconfirmed)));
                    }
                }));
    }

    private void addFiles(List<NewFiles.Entry> files, Contacts contacts) {
        for (int i = 0; i < files.size(); i++) {
            NewFiles.Entry file = files.get(i);
            String sender = contacts.nameOf(file.sender()).orElseGet(file.sender()::toString);
            String text = i < FILES_SHOWN
                    ? "new file from " + sender + ": " + file.path()
                    : "  … and " + (files.size() - FILES_SHOWN) + " more (--json shows all)";
            events.put(
                    new FileEvent(file.path().toString(), sender, file.time().toEpochMilli()).toJson(),
                    i <= FILES_SHOWN ? List.of(text) : List.of());
        }
    }

    private void addChat(ChatBacklog chat, Contacts contacts) {
        Optional<String> contact = contacts.nameOf(chat.peer());
        String name = contact.orElseGet(chat.peer()::toString);
        events.put(
                new MessagesEvent(name, chat.peer().toString(), chat.unread(), chat.undelivered(), chat.full())
                        .toJson(),
                List.of("messages with " + name + ": " + chat.unread() + " unread"
                        + (chat.full() ? " (further ones are refused)" : "")
                        + (chat.undelivered() > 0 ? ", " + chat.undelivered() + " not delivered yet" : "")
                        + (contact.isPresent()
                                ? "; see 'starling chat --with " + name + "'"
                                : "; it is not a contact, and you can delete " + chat.file())));
    }

    private void addInbox(JsonNode inbox) {
        List<String> lines = new ArrayList<>();
        lines.add("inbox " + inbox.path("path").asString() + ": "
                + (inbox.has("problem")
                        ? inbox.path("problem").asString()
                        : size(inbox, "usedBytes") + " of " + size(inbox, "limitBytes") + " used"));
        JsonNode partials = inbox.path("partials");
        partials.valueStream().limit(PARTIALS_SHOWN).map(Notices::partial).forEach(lines::add);
        if (partials.size() > PARTIALS_SHOWN) {
            lines.add("  … and " + (partials.size() - PARTIALS_SHOWN) + " more (--json shows all)");
        }
        events.put(VisibleEscapes.in(inbox.toString()), lines);
    }

    private static String partial(JsonNode transfer) {
        return (transfer.path("running").asBoolean() ? "  receiving " : "  unfinished ")
                + (transfer.has("from")
                        ? transfer.path("name").asString() + " from "
                                + transfer.path("from").asString()
                        : "transfer")
                + ": " + size(transfer, "bytes") + " in "
                + transfer.path("path").asString();
    }

    private static String size(JsonNode event, String field) {
        return SizeText.of((double) event.path(field).asLong());
    }

    public List<String> json() {
        return List.copyOf(events.keySet());
    }

    public List<String> text() {
        return events.values().stream()
                .flatMap(List::stream)
                .map(TerminalText::inline)
                .toList();
    }

    record ProblemEvent(String message) implements JsonEvent {}

    record FileEvent(String path, String from, long timeMs) implements JsonEvent {}

    record MessagesEvent(String name, String peerId, int unread, int undelivered, boolean full) implements JsonEvent {}

    record RemovalEvent(String name, String peerId, List<String> unconfirmed) implements JsonEvent {}
}
