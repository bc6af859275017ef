package io.kvcluster.node.rpc.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.redis.Discovery;
import io.kvcluster.node.redis.Notes;
import io.kvcluster.node.redis.RedisProgram;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.wire.ResponseCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the next run of a program whose scripts have lacked keys or a listing (ADR 55).
 *
 * <p><b>Must</b>: a discovered key is authorized like a declared one, by the request of that run.
 */
final class Reruns {
    /** The heap of a key in the program, its message and its notes, besides its bytes. */
    private static final int KEY_BYTES = 384;

    private final RespServices services;
    private final Submitter submitter;
    private final Listings listings;

    Reruns(RespServices services, Submitter submitter, Listings listings) {
        this.services = services;
        this.submitter = submitter;
        this.listings = listings;
    }

    /**
     * The incomplete run.
     *
     * @param memory is released when the program ends
     */
    record Last(Client client, RedisProgram program, Notes notes, Set<Key> watched, MemoryLease memory) {}

    void prepare(Last last, Consumer<RedisProgram> next, Consumer<Programs.Failed> failed) {
        Discovery before = last.program().discovery();
        Notes notes = last.notes();
        // A key name may depend on the time. Other scripts get the current one, which never goes back.
        long time = before.timeMillis() == 0 && !notes.unused.isEmpty() ? notes.timeMillis : before.timeMillis();
        List<Key> keys = new ArrayList<>(before.keys());
        keys.removeAll(notes.unused);
        Map<Key, Boolean> deferred = new LinkedHashMap<>(before.deferred());
        Map<String, List<Key>> listed = new HashMap<>(before.listings());
        Runnable ready = () -> {
            keys.forEach(deferred::remove);
            next.accept(last.program().with(new Discovery(before.seed(), time, keys, deferred, listed)));
        };
        Consumer<@Nullable Outcome> done = failure -> {
            if (failure == null) {
                ready.run();
            } else {
                failed.accept(new Programs.Failed(failure));
            }
        };
        if (notes.missing.isEmpty()) {
            list(last, notes.patterns.iterator().next(), listed, done);
            return;
        }
        Set<Key> held = Sets.union(
                last.program()
                        .with(new Discovery(0, 0, keys, Map.of(), Map.of()))
                        .uses()
                        .keySet(),
                last.watched());
        int room = Limits.TXN_KEYS - held.size();
        List<Key> deleted = List.copyOf(
                Maps.filterValues(notes.missing, onlyDeleted -> onlyDeleted).keySet());
        Set<Key> used =
                Maps.filterValues(notes.missing, onlyDeleted -> !onlyDeleted).keySet();
        int others = Sets.difference(used, held).size();
        if (others > room && room == 0 && services.settings().splitLargeTransactions()) {
            done.accept(
                    Programs.tooLarge(
                            "more than " + Limits.TXN_KEYS
                                    + " keys that a script reads or changes; only keys that it deletes without reading them can exceed that limit"));
        } else if (others > room || others + deleted.size() <= room) {
            addUsable(last, notes.missing.keySet(), room, keys);
            done.accept(null);
        } else if (services.settings().splitLargeTransactions()) {
            addUsable(last, used, Limits.TXN_KEYS, keys);
            defer(last, deleted, deferred, done);
        } else {
            failed.accept(new Programs.Failed(
                    Programs.tooLarge((held.size() + others + deleted.size()) + " keys, more than the limit of "
                            + Limits.TXN_KEYS),
                    true));
        }
    }

    /**
     * Adds the first key, which the script certainly uses, and the following ones while they are allowed and fit. A script may
     * have named those only because it saw a missing key as absent.
     */
    private static void addUsable(Last last, Collection<Key> missing, int room, List<Key> keys) {
        int added = 0;
        for (Key key : missing) {
            if (added > 0
                    && (added >= room
                            || !last.client()
                                    .access()
                                    .allows(key, last.program().scriptUse()))) {
                return;
            }
            keys.add(key);
            added++;
        }
    }

    private void list(Last last, String pattern, Map<String, List<Key>> listed, Consumer<@Nullable Outcome> done) {
        List<Key> all =
                new ArrayList<>(listed.values().stream().flatMap(List::stream).toList());
        int earlier = all.size();
        listings.visitAll(
                last.client(),
                pattern.getBytes(ISO_8859_1),
                (page, next) -> {
                    all.addAll(page);
                    next.accept(
                            Discovery.fits(all) && listed.size() < Limits.TXN_KEYS
                                    ? reserve(last, page)
                                    : tooMany("lists"));
                },
                failure -> {
                    listed.put(pattern, all.subList(earlier, all.size()));
                    done.accept(failure);
                });
    }

    /** Finds out which of the keys exist, for the replies of DEL. */
    private void defer(Last last, List<Key> keys, Map<Key, Boolean> deferred, Consumer<@Nullable Outcome> done) {
        keys.forEach(key -> deferred.put(key, false));
        Outcome obstacle = Discovery.fits(deferred.keySet()) ? reserve(last, keys) : tooMany("deletes");
        for (int i = 0; obstacle == null && i < keys.size(); i++) {
            obstacle = services.cluster().writeRestriction(keys.get(i).bytes());
            obstacle = obstacle == null
                    ? last.client()
                            .access()
                            .check(Map.of(keys.get(i), last.program().scriptUse()))
                    : obstacle;
        }
        if (obstacle != null) {
            done.accept(obstacle);
            return;
        }
        Parallel.run(
                keys.size(),
                (i, ended) -> submitter.read(last.client(), keys.get(i), services.newDeadline(), outcome -> {
                    deferred.put(
                            keys.get(i),
                            outcome instanceof Outcome.Read read
                                    && ResponseCodec.newestLiveVersion(read).isPresent());
                    ended.accept(outcome instanceof Outcome.Read ? null : outcome);
                }),
                done);
    }

    private static @Nullable Outcome reserve(Last last, List<Key> keys) {
        return last.memory()
                        .tryExtend(keys.stream()
                                .mapToLong(key -> KEY_BYTES + 2L * key.bytes().length)
                                .sum())
                ? null
                : new Outcome.NotApplied(Reason.OVERLOADED, true, "this node has no memory for the keys of the script");
    }

    private static Outcome tooMany(String verb) {
        return new Outcome.NotApplied(
                Reason.INVALID_OPERATION,
                false,
                "the script " + verb + " more than the limit of " + Discovery.MAX_KEYS + " keys or "
                        + Discovery.MAX_KEY_BYTES
                        + " bytes of key names; use SCAN and DEL outside of a script");
    }
}
