package io.kvcluster.client.records;

import com.google.protobuf.ByteString;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads records from JSON objects, which must all have the same schema. */
final class JsonRecords implements RecordSource {
    private static final int MAX_LEADING_WHITESPACE = 1 << 13;

    private final JsonObjects objects;
    private final ReadOptions options;
    private @Nullable RecordSchema form;
    private long line;
    private final SourceDatabase database = new SourceDatabase();
    private boolean keysWithoutValues;
    private boolean valuesLookEncoded;
    private boolean hasValue;

    JsonRecords(Reader text, ReadOptions options) throws IOException {
        this.objects = new JsonObjects(text);
        this.options = options;
        this.form = switch (options.format()) {
            case JSON -> RecordSchema.PLAIN;
            case CONSUL -> RecordSchema.CONSUL;
            case ETCD -> RecordSchema.ETCD;
            case REDIS -> RecordSchema.REDIS;
            case AUTO, CSV, DEBIAN_PACKAGES -> null;
        };
    }

    /** Returns whether the text is blank or starts with an object or an array, without consuming it. */
    static boolean matches(BufferedReader text) throws IOException {
        text.mark(MAX_LEADING_WHITESPACE);
        int first = ' ';
        for (int i = 0; i < MAX_LEADING_WHITESPACE && Character.isWhitespace(first); i++) {
            first = text.read();
        }
        text.reset();
        return first < 0 || first == '{' || first == '[' || Character.isWhitespace(first);
    }

    @Override
    public Optional<Entry> next() throws IOException {
        Optional<RecordFields> next = objects.next();
        while (next.filter(JsonRecords::hasNoData).isPresent()) {
            next = objects.next();
        }
        if (next.isEmpty()) {
            rejectKeysOnlyExport();
            rejectPartialExport();
            return Optional.empty();
        }
        RecordFields members = next.get();
        boolean first = line == 0;
        line = members.line();
        RecordSchema known = detectSchema(members);
        if (members.peek("event").equals("delete") && !members.has("value")) {
            throw members.error(
                    "it is a delete that kv watch printed, but an import only writes. To copy the current values, import the output of kv export");
        }
        Entry entry = known.read(members, options, database);
        keysWithoutValues = entry.value().isEmpty() && (first || keysWithoutValues);
        valuesLookEncoded = (first || valuesLookEncoded) && isEncodedText(entry.value());
        hasValue |= !entry.value().isEmpty();
        return Optional.of(entry);
    }

    /** Whether kv printed the object for an absent key, or as a checkpoint of a watch. */
    private static boolean hasNoData(RecordFields members) {
        return (members.has("event") && members.has("token") && members.hasOnly(Set.of("event", "token")))
                || (members.hasOnly(Set.of("key", "keyEncoding", "outcome", "context", "time", "type", "found"))
                        && (members.peek("outcome").equals("not-found")
                                || members.peek("found").equals("false")));
    }

    private static boolean isEncodedText(ByteString value) {
        if (value.size() % 4 != 0) {
            return false;
        }
        try {
            ByteString decoded = ByteString.copyFrom(Base64.getDecoder().decode(value.toByteArray()));
            return decoded.isValidUtf8()
                    && decoded.toStringUtf8()
                            .chars()
                            .allMatch(each -> !Character.isISOControl(each) || Character.isWhitespace(each));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (valuesLookEncoded
                && hasValue
                && form == RecordSchema.PLAIN
                && options.format() == InputFormat.AUTO
                && options.values() == ReadOptions.Values.TEXT) {
            warnings.add(
                    "every value looks like base64-encoded text, and is not decoded. To decode the values, use --format consul or --values base64");
        }
        if (objects.hasNextPage()) {
            warnings.add("the listing ends with \"next\", so more keys follow that it does not include");
        }
        return warnings;
    }

    /** Rejects an etcd export without values. etcdctl omits empty values, and all values with --keys-only. */
    private void rejectKeysOnlyExport() throws IOException {
        if (form == RecordSchema.ETCD && keysWithoutValues && options.format() == InputFormat.AUTO) {
            throw new IOException(
                    "no record has a value; the export may have been made with --keys-only. If all values are empty, use --format etcd");
        }
    }

    private void rejectPartialExport() throws IOException {
        if (objects.isPartial() && !options.ignored().contains("more")) {
            throw new IOException(
                    "the etcd export is incomplete: it ends with \"more\": true. Export again without --limit, or pass --ignore more to import one page");
        }
    }

    private RecordSchema detectSchema(RecordFields members) throws IOException {
        RecordSchema before = form;
        if (before == null) {
            before = RecordSchema.of(members);
            form = before;
        } else if (options.format() == InputFormat.AUTO && RecordSchema.of(members) != before) {
            throw members.error(
                    "this looks like " + RecordSchema.of(members).displayName() + ", but earlier records look like "
                            + before.displayName() + ". Import them separately, or set --format");
        }
        return before;
    }

    @Override
    public long line() {
        return line;
    }

    @Override
    public String form() {
        RecordSchema known = form;
        return "JSON" + (known == null ? "" : ", " + known.displayName());
    }

    @Override
    public void close() throws IOException {
        objects.close();
    }
}
