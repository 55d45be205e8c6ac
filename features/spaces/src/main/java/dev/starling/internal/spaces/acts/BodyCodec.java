package dev.starling.internal.spaces.acts;

import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.spaces.Role;
import java.util.List;
import java.util.Optional;

/** The encoding of a {@link Body}: one byte for its kind, and its components in their order. */
final class BodyCodec {
    private static final int FOUND = 0;
    private static final int INVITE = 1;
    private static final int JOIN = 2;
    private static final int ADD_KEEPER = 3;
    private static final int PROMOTE = 4;
    private static final int REVOKE = 5;
    private static final int WITNESS = 6;
    private static final int RULE = 7;
    private static final int NAME = 8;
    private static final int NEW_KEY = 9;
    private static final int SHARE_KEY = 10;
    private static final int COMPACT = 11;

    private static final List<Grant.Kind> KINDS = List.of(Grant.Kind.values());
    private static final List<Optional<Role>> ROLES = List.of(
            Optional.empty(),
            Optional.of(Role.KEEPER),
            Optional.of(Role.READER),
            Optional.of(Role.WRITER),
            Optional.of(Role.ADMINISTRATOR));

    private BodyCodec() {}

    static void write(ByteWriter out, Body body) {
        switch (body) {
            case Body.Found found -> {
                out.u8(FOUND);
                Wire.write(out, found.recoveryKey());
            }
            case Body.Invite invite -> write(out, invite);
            case Body.Join join -> write(out, join);
            case Body.AddKeeper keeper -> {
                out.u8(ADD_KEEPER);
                Wire.write(out, keeper.device());
                Wire.writeAll(out, keeper.addresses());
            }
            case Body.Promote promote -> {
                out.u8(PROMOTE);
                Wire.write(out, promote.person());
                Wire.write(out, promote.write());
                out.u8(ROLES.indexOf(Optional.of(promote.role())));
            }
            case Body.Revoke revoke -> write(out, revoke);
            case Body.Compact compact -> write(out, compact);
            case Body.Witness witness -> {
                out.u8(WITNESS);
                Wire.write(out, witness.act());
            }
            case Body.Rule rule -> {
                out.u8(RULE);
                out.varUint(rule.number());
                Wire.writeAll(out, rule.upheld());
            }
            case Body.Name name -> {
                out.u8(NAME);
                Wire.write(out, name.subject());
                out.varUint(name.number());
                Wire.write(out, name.key());
                Wire.write(out, name.sealed());
            }
            case Body.NewKey key -> {
                out.u8(NEW_KEY);
                Wire.write(out, key.commitment());
                Wire.write(out, key.epoch());
                Wire.writeAll(out, key.causes());
                write(out, key.shares());
            }
            case Body.ShareKey share -> {
                out.u8(SHARE_KEY);
                Wire.write(out, share.key());
                write(out, share.shares());
            }
        }
    }

    private static void write(ByteWriter out, Body.Invite invite) {
        out.u8(INVITE);
        Wire.write(out, invite.key());
        out.u8(ROLES.indexOf(invite.role()));
        out.varUint(invite.uses());
        out.varUint(invite.expiresMs());
    }

    private static void write(ByteWriter out, Body.Join join) {
        out.u8(JOIN);
        Wire.write(out, join.invitation());
        Wire.write(out, join.device());
        out.varUint(join.attempt());
        Wire.write(out, join.proof());
    }

    private static void write(ByteWriter out, Body.Revoke revoke) {
        out.u8(REVOKE);
        Wire.writeEach(out, revoke.grants(), grant -> {
            Wire.write(out, grant.act());
            out.u8(KINDS.indexOf(grant.kind()));
        });
        Wire.writeAll(out, revoke.kept());
        Wire.writeMap(out, revoke.cut(), all -> Wire.writeEach(out, all, position -> Wire.write(out, position)));
    }

    private static void write(ByteWriter out, Body.Compact compact) {
        out.u8(COMPACT);
        Wire.write(out, compact.epoch());
        Wire.writeAll(out, compact.base());
        Wire.writeAll(out, compact.witnesses());
        Wire.writeEach(out, compact.covers(), cover -> {
            Wire.write(out, cover.seat());
            Wire.write(out, cover.write());
            Wire.write(out, cover.nonce());
            Wire.write(out, cover.end());
            Wire.write(out, cover.key());
        });
        Wire.writeMap(out, compact.snapshots(), end -> Wire.write(out, end));
        Wire.writeAll(out, compact.replaced());
    }

    private static void write(ByteWriter out, Body.Shares shares) {
        Wire.writeMap(out, shares.boxes(), box -> Wire.write(out, box));
        Wire.writeMap(out, shares.links(), link -> Wire.write(out, link));
    }

    static Body read(ByteReader in) {
        return switch (in.u8()) {
            case FOUND -> new Body.Found(Wire.id(in));
            case INVITE -> new Body.Invite(Wire.id(in), Wire.oneOf(in, ROLES), Wire.number(in), in.varUint());
            case JOIN -> new Body.Join(Wire.id(in), Wire.id(in), Wire.number(in), Wire.bytes(in));
            case ADD_KEEPER -> new Body.AddKeeper(Wire.id(in), Wire.list(in, () -> Wire.bytes(in)));
            case PROMOTE ->
                new Body.Promote(
                        Wire.id(in),
                        Wire.optionalId(in),
                        Wire.oneOf(in, ROLES).orElseThrow(() -> new IllegalArgumentException("a role is missing")));
            case REVOKE ->
                new Body.Revoke(
                        Wire.list(in, () -> new Grant(Wire.id(in), Wire.oneOf(in, KINDS))),
                        Wire.ids(in),
                        Wire.map(in, () -> Wire.list(in, () -> Wire.position(in))));
            case WITNESS -> new Body.Witness(Wire.id(in));
            case RULE -> new Body.Rule(in.varUint(), Wire.ids(in));
            case NAME -> new Body.Name(Wire.optionalId(in), in.varUint(), Wire.id(in), Wire.bytes(in));
            case NEW_KEY -> new Body.NewKey(Wire.id(in), Wire.id(in), Wire.ids(in), readShares(in));
            case SHARE_KEY -> new Body.ShareKey(Wire.id(in), readShares(in));
            case COMPACT -> readCompaction(in);
            default -> throw new IllegalArgumentException("an act is of an unknown kind");
        };
    }

    private static Body.Compact readCompaction(ByteReader in) {
        return new Body.Compact(
                Wire.id(in),
                Wire.ids(in),
                Wire.ids(in),
                Wire.list(
                        in,
                        () -> new Body.Cover(
                                Wire.id(in), Wire.id(in), Wire.id(in), Wire.position(in), Wire.optionalId(in))),
                Wire.map(in, () -> Wire.position(in)),
                Wire.ids(in));
    }

    private static Body.Shares readShares(ByteReader in) {
        return new Body.Shares(Wire.map(in, () -> Wire.bytes(in)), Wire.map(in, () -> Wire.id(in)));
    }
}
