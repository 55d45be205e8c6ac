package dev.starling.cli.interop;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Durations;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * The Redis client through which the two sides of an interoperability test find each other. Every method blocks and
 * retries while Redis is unreachable, because Redis starts at the same time as the test programs.
 */
public final class InteropRedis {
    private static final int CONNECT_MS = 5_000;
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final HostAndPort address;
    private final String key;
    private final Duration timeout;
    private final long beganNs = System.nanoTime();

    public InteropRedis(InteropSettings settings) {
        this(settings, settings.redisKey());
    }

    /** Creates a client for a different key. */
    public InteropRedis(InteropSettings settings, String key) {
        address = new HostAndPort(settings.redisHost(), settings.redisPort());
        this.key = key;
        timeout = settings.timeout();
    }

    /** Pushes the listener's address for one dialer to pop, as transport tests require. */
    public void push(String listener, boolean clean) {
        execute(redis -> {
            if (clean) {
                redis.del(key);
            }
            return redis.rpush(key, listener);
        });
    }

    /** Stores the listener's address for all readers, as perf tests require. */
    public void set(String listener) {
        execute(redis -> redis.set(key, listener));
    }

    /** Waits for the listener's address and removes it. */
    public String pop() {
        return execute(redis -> {
            // A timeout of type double would be sent as 3e1.
            var found = redis.blpop((int) Math.max(1, left().toSeconds()), key);
            return found == null ? null : found.getLast();
        });
    }

    /** Waits for the listener's address and reads it. */
    public String get() {
        return execute(redis -> {
            String found = redis.get(key);
            while (found == null && !left().isZero()) {
                pause();
                found = redis.get(key);
            }
            return found;
        });
    }

    private <T> T execute(Function<Jedis, @Nullable T> request) {
        while (true) {
            try (Jedis redis = new Jedis(address, config())) {
                T answer = request.apply(redis);
                if (answer == null) {
                    throw new CommandFailed("no address appeared in Redis at " + address + " under " + key + " within "
                            + Durations.text(timeout) + "; is the listener running?");
                }
                return answer;
            } catch (JedisConnectionException e) {
                if (left().isZero()) {
                    throw failed(e);
                }
                pause();
            } catch (JedisException e) {
                throw failed(e);
            }
        }
    }

    private JedisClientConfig config() {
        return DefaultJedisClientConfig.builder()
                // Use RESP2, which needs no HELLO command, because the proxies in between do not support HELLO.
                .serverDefaultProtocol()
                .clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
                .connectionTimeoutMillis(CONNECT_MS)
                .blockingSocketTimeoutMillis((int) left().plusMillis(CONNECT_MS).toMillis())
                .build();
    }

    private CommandFailed failed(JedisException e) {
        return new CommandFailed(
                "Redis at " + address + " failed: " + e.getMessage() + "; check that it runs, and check REDIS_ADDR");
    }

    private Duration left() {
        Duration left = timeout.minusNanos(System.nanoTime() - beganNs);
        return left.isNegative() ? Duration.ZERO : left;
    }

    private static void pause() {
        try {
            Thread.sleep(RETRY_DELAY);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailed("interrupted while waiting for Redis, so the test did not run");
        }
    }
}
