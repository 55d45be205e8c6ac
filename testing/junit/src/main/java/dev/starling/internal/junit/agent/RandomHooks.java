package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Derives the output of unseeded generators from the run's seed. The hooks replace each draw and leave the generator's state alone, because
 * one in a static field is shared by parallel runs and by code outside any run.
 */
final class RandomHooks {
    private static final String RANDOM = "java/util/Random";
    private static final String SECURE = "java/security/SecureRandom";
    private static final String SPLITTABLE = "java/util/SplittableRandom";

    /** The algorithms of {@code RandomGenerator.of} that produce 64 bits at a time. */
    private static final List<String> ALGORITHMS = List.of(
            "L64X128MixRandom",
            "L64X128StarStarRandom",
            "L64X256MixRandom",
            "L64X1024MixRandom",
            "L128X128MixRandom",
            "L128X256MixRandom",
            "L128X1024MixRandom",
            "Xoroshiro128PlusPlus",
            "Xoshiro256PlusPlus");

    private static final WeakIdentityMap<Boolean> UNSEEDED = new WeakIdentityMap<>();
    private static final WeakIdentityMap<Boolean> SEEDED_SECURE = new WeakIdentityMap<>();

    private RandomHooks() {}

    static List<Hook> all() {
        // A subclass may have its own algorithm and seed. If it does not, its draws arrive at Random.next.
        Predicate<Object> unseededOfJdk =
                generator -> Caller.isJdk(generator.getClass().getModule()) && isUnseeded(generator);
        List<Hook> hooks = new ArrayList<>(List.of(
                constructor(RANDOM),
                Hook.everywhere(RANDOM, "setSeed(", (generator, arguments) -> UNSEEDED.remove(generator)),
                draw(RANDOM, "next(", (random, call) -> random.nextInt() >>> (Integer.SIZE - (int) call.argument(0))),
                draw(RANDOM, "nextBytes(", unseededOfJdk, RandomHooks::fill),
                // Random would keep every second value for the next caller.
                draw(RANDOM, "nextGaussian()", unseededOfJdk, (random, call) -> random.nextGaussian()),
                draw("java/util/concurrent/ThreadLocalRandom", "nextSeed(", (random, call) -> random.nextLong()),
                constructor(SPLITTABLE),
                draw(SPLITTABLE, "nextSeed(", (random, call) -> random.nextLong()),
                Hook.everywhere(SECURE, "<init>([B)", RandomHooks::seedSecure),
                Hook.everywhere(SECURE, "setSeed(", RandomHooks::seedSecure),
                draw(SECURE, "nextBytes(", RandomHooks::fill),
                draw(SECURE, "generateSeed(", generator -> true, RandomHooks::generateSeed)));
        // The algorithms are in the first package on JDK 21, and in the second on JDK 25.
        for (String folder : List.of("jdk/random/", "jdk/internal/random/")) {
            hooks.add(constructor(folder + "L32X64MixRandom"));
            hooks.add(draw(folder + "L32X64MixRandom", "nextInt()", (random, call) -> random.nextInt()));
            for (String algorithm : ALGORITHMS) {
                hooks.add(constructor(folder + algorithm));
                hooks.add(draw(folder + algorithm, "nextLong()", (random, call) -> random.nextLong()));
            }
        }
        return hooks;
    }

    private static Hook constructor(String owner) {
        return Hook.everywhere(owner, "<init>()", (generator, arguments) -> UNSEEDED.put(generator, true));
    }

    /** Only SHA1PRNG is a function of its seed, and some code derives keys in that way. {@code SecureRandom} ignores the seed 0. */
    private static void seedSecure(Object generator, Object[] arguments) {
        if (!Objects.equals(arguments[0], 0L)
                && generator.getClass() == SecureRandom.class
                && ((SecureRandom) generator).getAlgorithm().equalsIgnoreCase("SHA1PRNG")) {
            SEEDED_SECURE.put(generator, true);
        }
    }

    private static boolean isUnseeded(Object generator) {
        if (generator instanceof SecureRandom secure) {
            return secure.getProvider() != null && !SEEDED_SECURE.contains(secure);
        }
        return generator instanceof ThreadLocalRandom || UNSEEDED.contains(generator);
    }

    private static Hook draw(String owner, String method, BiFunction<RandomGenerator, Call, Object> value) {
        return draw(owner, method, RandomHooks::isUnseeded, value);
    }

    private static Hook draw(
            String owner, String method, Predicate<Object> applies, BiFunction<RandomGenerator, Call, Object> value) {
        return Hook.inRuns(owner, method, call -> {
            Caller caller = applies.test(call.receiver()) ? Caller.find() : null;
            return caller == null ? null : value.apply(call.scope().random(caller), call);
        });
    }

    private static Object fill(RandomGenerator random, Call call) {
        random.nextBytes((byte[]) call.argument(0));
        return Hook.DONE;
    }

    private static byte[] generateSeed(RandomGenerator random, Call call) {
        int length = (int) call.argument(0);
        if (length < 0) {
            throw new IllegalArgumentException("the length of a seed must not be negative, but is " + length);
        }
        byte[] seed = new byte[length];
        random.nextBytes(seed);
        return seed;
    }
}
