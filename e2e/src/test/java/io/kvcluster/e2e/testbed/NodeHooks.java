package io.kvcluster.e2e.testbed;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Injects machine faults through user-supplied commands. The placeholders {pod}, {namespace} and {node} are substituted
 * in all commands, and {delay} and {offset} (in milliseconds) in some. The target has an ability only if all commands
 * for it are configured.
 */
final class NodeHooks {
    private final UnaryOperator<String> machines;
    private final ActiveFaults active;
    private final String namespace;
    private final Function<String, Optional<Hook>> hooks;
    /** The machine of each pod at injection time, so that the fault is undone there even if the API server is down. */
    private final Map<String, String> nodeOf = new HashMap<>();

    /** @param machines returns the machine of a pod */
    NodeHooks(
            UnaryOperator<String> machines,
            String namespace,
            Function<String, Optional<Hook>> hooks,
            ActiveFaults active) {
        this.machines = machines;
        this.active = active;
        this.namespace = namespace;
        this.hooks = hooks;
    }

    Set<Ability> abilities() {
        Set<Ability> abilities = EnumSet.noneOf(Ability.class);
        boolean heal = has("heal");
        add(abilities, Ability.PARTITION, heal && has("partition"));
        add(abilities, Ability.ONE_WAY_PARTITION, heal && has("partitionOut") && has("partitionIn"));
        add(abilities, Ability.SLOW_LINK, heal && has("slow"));
        add(abilities, Ability.FULL_DISK, has("fillDisk") && has("freeDisk"));
        add(abilities, Ability.CLOCK_OFFSET, has("clock"));
        add(abilities, Ability.NODE_LOSS, has("nodeKill") && has("nodeStart"));
        return abilities;
    }

    private boolean has(String hook) {
        return hooks.apply(hook).isPresent();
    }

    private static void add(Set<Ability> abilities, Ability ability, boolean able) {
        if (able) {
            abilities.add(ability);
        }
    }

    void partition(String pod, Partition how) {
        inject(
                switch (how) {
                    case BOTH_WAYS -> "partition";
                    case OUTGOING -> "partitionOut";
                    case INCOMING -> "partitionIn";
                },
                "heal",
                pod,
                Map.of());
    }

    void slowDown(String pod, Duration delay) {
        inject("slow", "heal", pod, Map.of("delay", Long.toString(delay.toMillis())));
    }

    void heal(String pod) {
        undo("heal", pod);
    }

    void fillDisk(String pod) {
        inject("fillDisk", "freeDisk", pod, Map.of());
    }

    void freeDisk(String pod) {
        undo("freeDisk", pod);
    }

    void shiftClock(String pod, Duration offset) {
        nodeOf.put(pod, machines.apply(pod));
        run("clock", pod, Map.of("offset", Long.toString(offset.toMillis())));
        if (offset.isZero()) {
            active.removed(fault("clock", pod));
        } else {
            active.injected(fault("clock", pod), () -> run("clock", pod, Map.of("offset", "0")));
        }
    }

    /** Pods may share a machine, and a command such as {@code docker kill} fails for a stopped one. */
    void killNode(String pod) {
        nodeOf.put(pod, machines.apply(pod));
        if (!active.contains(fault("nodeStart", pod))) {
            inject("nodeKill", "nodeStart", pod, Map.of());
        }
    }

    void startNode(String pod) {
        undo("nodeStart", pod);
    }

    private void inject(String hook, String undoHook, String pod, Map<String, String> values) {
        nodeOf.put(pod, machines.apply(pod));
        // A command that fails may still have had an effect.
        active.injected(fault(undoHook, pod), () -> undo(undoHook, pod));
        run(hook, pod, values);
    }

    private void undo(String hook, String pod) {
        if (!nodeOf.containsKey(pod)) {
            throw new IllegalStateException(hook + " of pod " + pod + ", but nothing was done to it");
        }
        if (active.contains(fault(hook, pod))) {
            run(hook, pod, Map.of());
            active.removed(fault(hook, pod));
        }
    }

    /** Identifies a fault by the command that removes it. */
    private String fault(String undoHook, String pod) {
        return undoHook + " " + (undoHook.equals("nodeStart") ? nodeOf.get(pod) : pod);
    }

    private void run(String hook, String pod, Map<String, String> values) {
        Map<String, String> all = new HashMap<>(values);
        all.put("pod", pod);
        all.put("namespace", namespace);
        all.put("node", nodeOf.get(pod));
        hooks.apply(hook)
                .orElseThrow(() -> new IllegalStateException("the FAULTS file has no command for " + hook))
                .run(all);
    }
}
