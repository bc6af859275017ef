package io.kvcluster.client.cli.undo;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.kvcluster.client.ValueType;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ListOutput;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.proto.kv.Sibling;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/** Counts the differences, and prints them with abbreviated values. JSON and YAML list every key that differs; the text has the first few of each kind. */
final class UndoReport {
    private static final int EXAMPLES = 5;

    private static final List<Difference> SHOWN = List.of(
            Difference.DELETED,
            Difference.CHANGED,
            Difference.CREATED,
            Difference.EXPIRED,
            Difference.TTL,
            Difference.LOCK,
            Difference.UNCHANGED);

    private final Output output;
    private final ListOutput list;
    private final Set<Difference> selected;
    private final boolean applied;
    private final Multiset<Difference> counts = EnumMultiset.create(Difference.class);
    private final Map<Difference, StringJoiner> examples = new EnumMap<>(Difference.class);

    /** @param selected the differences that the command undoes, or would undo unless {@code applied} */
    UndoReport(Output output, Set<Difference> selected, boolean applied) {
        this.output = output;
        this.list = output.list("keys");
        this.selected = selected;
        this.applied = applied;
    }

    void add(ByteString key, Comparison comparison) throws IOException {
        Difference difference = comparison.difference();
        counts.add(difference);
        if (difference == Difference.UNCHANGED || difference == Difference.ABSENT) {
            return;
        }
        boolean undone = applied && selected.contains(difference);
        if (!output.isHumanReadable()) {
            ObjectNode item = Output.object();
            KeyText.write(item, key);
            item.put("difference", difference.text()).put("undone", undone);
            write(item.putArray("earlier"), comparison.earlier());
            write(item.putArray("current"), comparison.current());
            list.add(item);
        } else if (counts.count(difference) <= EXAMPLES + 1) {
            examples.computeIfAbsent(difference, _ -> new StringJoiner("\n  ", "  ", ""))
                    .add(
                            counts.count(difference) > EXAMPLES
                                    ? "..."
                                    : KeyText.abbreviated(key)
                                            + lines("earlier", comparison.earlier())
                                            + lines(undone ? "replaced" : "current", comparison.current()));
        }
    }

    private static void write(ArrayNode json, List<KeyValue> values) {
        for (KeyValue value : values) {
            ObjectNode item = json.addObject()
                    .put("preview", KeyText.abbreviated(value.bytes()))
                    .put("sizeBytes", value.bytes().size());
            KeyText.writeType(item, value.type());
            value.expiresAt().ifPresent(time -> item.put("expiresAt", time.toString()));
        }
    }

    private static String lines(String label, List<KeyValue> values) {
        StringBuilder lines = new StringBuilder();
        for (KeyValue value : values) {
            lines.append("\n    ").append(label);
            if (value.type() != ValueType.STRING) {
                lines.append(' ').append(value.type().text());
            }
            value.expiresAt()
                    .ifPresent(time -> lines.append(" (until ").append(time).append(')'));
            lines.append(": ").append(KeyText.abbreviated(value.bytes()));
        }
        return lines.toString();
    }

    boolean has(Difference difference) {
        return counts.contains(difference);
    }

    boolean isEmpty() {
        return counts.size() == counts.count(Difference.ABSENT);
    }

    /** The number of keys that the command undoes, or would undo. */
    int selectedKeys() {
        return selected.stream().mapToInt(counts::count).sum();
    }

    /** @param ofOnlyKey the archived siblings, unless the undo is of a prefix */
    void print(Instant time, Instant completeUntil, List<Sibling> ofOnlyKey) throws IOException {
        Optional<Sibling> value =
                ofOnlyKey.stream().filter(each -> !each.getDeleted()).findFirst();
        if (!output.isHumanReadable()) {
            ObjectNode json = Output.object()
                    .put("applied", applied)
                    .put("time", time.toString())
                    .put("completeUntil", completeUntil.toString());
            value.ifPresent(each ->
                    json.put("writtenAt", Difference.timeOf(each.getVersion()).toString()));
            SHOWN.forEach(difference -> json.put(difference.text(), counts.count(difference)));
            list.finish(json);
            return;
        }
        for (Difference difference : SHOWN) {
            if (counts.contains(difference)) {
                output.out().println(keys(difference) + action(difference));
                if (examples.containsKey(difference)) {
                    output.out().println(examples.get(difference));
                }
            }
        }
        value.ifPresent(each -> output.out()
                .println("The archived value was written at " + Difference.timeOf(each.getVersion()) + "."));
        output.out().flush();
    }

    private String keys(Difference difference) {
        int count = counts.count(difference);
        return difference == Difference.TTL
                ? Units.count(count, "key") + " with a TTL"
                : Units.count(count, difference.text() + " key");
    }

    private String action(Difference difference) {
        String verb = applied ? " " : " would be ";
        boolean undone = selected.contains(difference);
        return switch (difference) {
            case DELETED -> verb + "restored";
            case CHANGED -> verb + (undone ? "overwritten" : "kept; --overwrite restores the earlier values");
            case CREATED -> verb + (undone ? "deleted" : "kept; --delete-new deletes such keys");
            case EXPIRED, LOCK -> verb + "skipped";
            case TTL -> verb + "skipped; add --include-ttl if no such key is a lock";
            case UNCHANGED, ABSENT -> "";
        };
    }
}
