package io.kvcluster.node.redis;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands that Redis would have run and that this node has refused, because libraries hide such errors. Thread-safe. */
public final class Refusals {
    /** The labels are those of the metric and the status. */
    public enum Cause {
        SCRIPTS("scripts"),
        ALLOW_FLUSH_ALL("allowFlushAll"),
        SPLIT_LARGE_TRANSACTIONS("splitLargeTransactions"),
        UNSUPPORTED("unsupported"),
        LIMIT("limit");

        public final String label;

        Cause(String label) {
            this.label = label;
        }
    }

    /** @param command in lower case */
    public record Kind(String command, Cause cause, long count, long lastNanos) {}

    public static final String SCRIPTS_ADVICE =
            "grant the client's identity the permission Script in spec.security.access,"
                    + " or set spec.resp.scripts to true if all clients are trusted";

    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final long RECENT_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Clients choose the names, so these two bound the labels of the metric. */
    private static final int MAX_KINDS = 64;

    private static final Pattern NAME = Pattern.compile("[a-z][a-z_. ]{1,23}");

    /** Client libraries and monitoring try these, and work without them. */
    private static final Set<String> PROBES = Set.of(
            "acl",
            "client",
            "command",
            "config",
            "debug",
            "latency",
            "memory",
            "module",
            "role",
            "sentinel",
            "slowlog");

    /** The first words of a gRPC or HTTP client that has chosen the wrong port. */
    private static final Set<String> OTHER_PROTOCOLS = Set.of("pri", "sm", "put", "delete", "head", "options", "patch");

    /** Applications need these for keyspace events and for client-side caching. */
    private static final Set<String> NO_PROBES = Set.of("config set", "client tracking");

    /** By command and cause. Each change replaces the map. */
    private final AtomicReference<Map<String, Kind>> kinds = new AtomicReference<>(Map.of());

    /** @param arguments starts with the command's name */
    public void record(List<byte[]> arguments, Cause cause, String error, long nowNanos) {
        String command = Invocation.word(arguments.getFirst());
        String withSubcommand = arguments.size() > 1 ? command + " " + Invocation.word(arguments.get(1)) : command;
        record(NO_PROBES.contains(withSubcommand) ? withSubcommand : command, cause, error, nowNanos);
    }

    /** @param error is logged for the first refusal of its kind, unless the command is unsupported */
    public void record(String name, Cause cause, String error, long nowNanos) {
        // A script that has called an unsupported command fails like one that has exceeded a limit.
        Optional<String> ofScript = cause == Cause.LIMIT ? Scripts.unsupportedCommand(error) : Optional.empty();
        count(ofScript.orElse(name), ofScript.isPresent() ? Cause.UNSUPPORTED : cause, error, nowNanos);
    }

    private void count(String name, Cause cause, String error, long nowNanos) {
        if (cause == Cause.UNSUPPORTED && (PROBES.contains(name) || OTHER_PROTOCOLS.contains(name))) {
            return;
        }
        boolean fits = cause != Cause.UNSUPPORTED
                || kinds().containsKey(name + " " + cause)
                || (kinds().size() < MAX_KINDS && NAME.matcher(name).matches());
        String command = fits ? name : "other";
        String id = command + " " + cause;
        Map<String, Kind> before = kinds.getAndUpdate(known -> {
            Map<String, Kind> next = new TreeMap<>(known);
            next.compute(id, (_, kind) -> new Kind(command, cause, kind == null ? 1 : kind.count() + 1, nowNanos));
            return next;
        });
        if (!before.containsKey(id)) {
            LOG.warn(
                    "event=redis_command_refused command=\"{}\" cause={}: {}",
                    command,
                    cause.label,
                    advice(cause, error));
        }
    }

    private static String advice(Cause cause, String error) {
        return switch (cause) {
            case UNSUPPORTED -> "the Redis port supports only the commands in " + CommandTable.REFERENCE;
            case LIMIT -> error;
            case SCRIPTS -> SCRIPTS_ADVICE;
            default -> "set spec.resp." + cause.label + " to allow it";
        };
    }

    public List<Kind> all() {
        return List.copyOf(kinds().values());
    }

    /** Those of the last hour. */
    public List<Kind> recent(long nowNanos) {
        return all().stream()
                .filter(kind -> nowNanos - kind.lastNanos() < RECENT_NANOS)
                .toList();
    }

    private Map<String, Kind> kinds() {
        return Objects.requireNonNull(kinds.get());
    }
}
