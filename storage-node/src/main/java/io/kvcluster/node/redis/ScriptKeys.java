package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Reason;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tracks the keys that the scripts of one run use. A run that lacks a key continues as if it were absent, so that one
 * repetition usually suffices.
 *
 * <p><b>Must</b>: a run has an effect only if each key was authorized and locked for its use, or is only deleted afterwards.
 */
final class ScriptKeys {
    final Notes notes = new Notes();

    private final Map<Key, Program.Use> held;
    private final Discovery discovery;
    private int keysToHold;
    private long missingBytes;
    private boolean listed;

    ScriptKeys(Map<Key, Program.Use> held, Discovery discovery) {
        this.held = held;
        this.discovery = discovery;
        notes.unused.addAll(discovery.keys());
    }

    /** @throws Workspace.Abort if the run lacks more keys than any repetition could have */
    void use(Invocation call) {
        for (int i = 0; i < call.keys().size(); i++) {
            Key key = call.keys().get(i);
            notes.unused.remove(key);
            if (key.equals(Invocation.TOO_LONG)
                    || (held.containsKey(key) && held.get(key).covers(call.use(i)))) {
                continue;
            }
            if (call.isDelete() && discovery.deferred().containsKey(key)) {
                notes.deleted.add(key);
            } else {
                addMissing(key, call.isDelete() && !held.containsKey(key));
            }
        }
    }

    private void addMissing(Key key, boolean onlyDeleted) {
        Boolean before = notes.missing.get(key);
        missingBytes += before == null ? key.bytes().length : 0;
        if (before == null || before) {
            notes.missing.put(key, onlyDeleted);
            keysToHold += onlyDeleted ? 0 : 1;
        }
        if (keysToHold > Limits.TXN_KEYS
                || notes.missing.size() > Discovery.MAX_KEYS
                || missingBytes > Discovery.MAX_KEY_BYTES) {
            throw new Workspace.Abort(Reason.TXN_TOO_LARGE, "the script uses too many keys");
        }
    }

    /** Whether the key is not held, and counts as present until a script deletes it. */
    boolean isDeferredValue(Key key) {
        return discovery.deferred().getOrDefault(key, false);
    }

    boolean isHeld(Key key) {
        return held.containsKey(key);
    }

    boolean hasListed() {
        return listed;
    }

    /** The keys that matched before the run, corrected by those that it holds or has deleted. */
    List<Key> list(byte[] pattern, Workspace data) {
        Glob glob = new Glob(pattern);
        String name = new String(pattern, ISO_8859_1);
        List<Key> before = discovery.listings().get(name);
        if (before == null) {
            notes.patterns.add(name);
            throw new Workspace.Abort(Reason.INVALID_OPERATION, "the script lists keys");
        }
        listed = true;
        data.addWork(glob.work(
                held.keySet().stream().mapToLong(key -> key.bytes().length).sum()));
        SortedSet<Key> found = new TreeSet<>(before);
        held.keySet().stream().filter(key -> data.database.matches(key, glob)).forEach(found::add);
        found.removeIf(key -> notes.deleted.contains(key) || (isHeld(key) && data.find(key) == null));
        return List.copyOf(found);
    }
}
