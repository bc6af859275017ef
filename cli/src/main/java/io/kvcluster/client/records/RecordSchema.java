package io.kvcluster.client.records;

import com.google.protobuf.ByteString;
import io.kvcluster.client.ValueType;
import io.kvcluster.ring.TimeText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The schema of a record, which depends on the program that wrote it. Schemas are recognized by their distinctive
 * fields.
 */
enum RecordSchema {
    /** The output of {@code kv export} and {@code -o json}, and hand-written records. */
    PLAIN("records of key and value") {
        @Override
        Entry entry(RecordFields members, ReadOptions options) throws IOException {
            ByteString key = key(members);
            Optional<Boolean> flag = base64Flag(members);
            ReadOptions.Values values = isBase64(members, "encoding")
                    .or(() -> flag)
                    .map(base64 -> base64 ? ReadOptions.Values.BASE64 : ReadOptions.Values.TEXT)
                    .orElse(options.values());
            Optional<String> ttl = ttl(members);
            Optional<Instant> expiresAt = expiresAt(members);
            if (ttl.isPresent() && expiresAt.isPresent()) {
                throw members.error("it has both \"ttl\" and \"expiresAt\", but must have at most one of them");
            }
            ByteString value = members.value(values);
            boolean isResponse = members.has("outcome")
                    || members.has("versionString")
                    || (members.has("version") && members.has("context"));
            List<Entry> siblings =
                    siblings(members, members.has("olderSiblings") ? "olderSiblings" : "siblings", key, isResponse);
            if (isResponse) {
                members.drop(RESPONSE_FIELDS);
            }
            return new Entry(
                    key,
                    value,
                    ttl.isEmpty() ? Duration.ZERO : parseTtl(members, ttl.get()),
                    expiresAt,
                    siblings,
                    valueType(members));
        }
    },

    /** Values are base64. Field names are capitalized in responses of Consul's HTTP API. */
    CONSUL("an export of Consul") {
        @Override
        Entry entry(RecordFields members, ReadOptions options) throws IOException {
            boolean http = members.has("Key");
            ByteString key = members.key(members.text(http ? "Key" : "key"), false);
            String value = members.optionalText(http ? "Value" : "value").orElse("");
            String flagsName = http ? "Flags" : "flags";
            long flags = members.has(flagsName) ? members.unsigned(flagsName) : 0;
            if (flags != 0) {
                throw members.error("its flags are " + Long.toUnsignedString(flags)
                        + " and would be lost. To discard them: --ignore " + flagsName);
            }
            members.drop(CONSUL_COUNTERS);
            return new Entry(key, members.bytes(value, true, "the value"));
        }
    },

    /** Keys and values are base64. An empty value is omitted. */
    ETCD("an export of etcd") {
        @Override
        Entry entry(RecordFields members, ReadOptions options) throws IOException {
            ByteString key = members.key(members.text("key"), true);
            String value = members.optionalText("value").orElse("");
            if (members.number("lease") != 0) {
                throw members.error(
                        "it has a lease, but the export does not include the remaining TTL. To store such keys without expiry: --ignore lease");
            }
            members.drop(ETCD_COUNTERS);
            return new Entry(key, members.bytes(value, true, "the value"));
        }
    },

    /** The output of {@code redis-dump}. The TTL is in seconds, or -1 for none. */
    REDIS("a dump of Redis") {
        @Override
        Entry entry(RecordFields members, ReadOptions options) throws IOException {
            ByteString key = members.key(members.text("key"), false);
            String typeName = members.optionalText("type").orElse("string");
            Optional<ValueType> known = ValueType.named(typeName);
            if (known.isEmpty() && options.values() != ReadOptions.Values.JSON) {
                throw members.error(
                        "it is a Redis " + typeName
                                + ", but only strings, hashes and sets are supported. Use --values json to store it as a string of JSON text, or remove such keys from the dump");
            }
            ValueType type = known.orElse(ValueType.STRING);
            long seconds = members.has("ttl") ? members.number("ttl") : -1;
            ByteString value = type == ValueType.STRING ? members.value(options.values()) : elements(members, type);
            members.drop(Set.of("size"));
            Entry entry = switch (Long.signum(seconds)) {
                case 1 -> new Entry(key, value, parseTtl(members, seconds + "s"));
                case 0 -> new Entry(key, value, Duration.ofSeconds(1)); // less than one second remained
                default -> new Entry(key, value);
            };
            return entry.as(type);
        }
    };

    /** The fields of {@code -o json} and of HTTP responses that describe the read and are not imported. */
    private static final Set<String> RESPONSE_FIELDS = Set.of(
            "outcome",
            "version",
            "versionString",
            "context",
            "consistency",
            "node",
            "replicas",
            "time",
            "event",
            "type",
            "found");

    private static final Set<String> CONSUL_COUNTERS = Set.of("LockIndex", "CreateIndex", "ModifyIndex");
    private static final Set<String> ETCD_COUNTERS = Set.of("create_revision", "mod_revision", "version");
    private static final Duration MAX_TTL = Duration.ofDays(3650);
    private static final Instant LATEST_EXPIRY = Instant.parse("9999-12-31T23:59:59.999Z");

    private final String displayName;

    RecordSchema(String displayName) {
        this.displayName = displayName;
    }

    /** Returns the name used in messages and in the {@code form} field of JSON output. */
    String displayName() {
        return displayName;
    }

    /** @throws IOException if the record cannot be stored; the message names its line and key */
    abstract Entry entry(RecordFields members, ReadOptions options) throws IOException;

    static RecordSchema of(RecordFields members) {
        if (members.has("create_revision") || members.has("mod_revision")) {
            return ETCD;
        }
        if (members.has("flags") || members.has("ModifyIndex") || members.has("LockIndex")) {
            return CONSUL;
        }
        return members.has("type") && (members.has("db") || members.has("size")) ? REDIS : PLAIN;
    }

    /** Reads the key in the format of {@code kv export}. */
    static ByteString key(RecordFields members) throws IOException {
        boolean base64 = isBase64(members, "keyEncoding").orElse(false);
        return members.key(members.text("key"), base64);
    }

    private static Optional<Boolean> isBase64(RecordFields members, String name) throws IOException {
        Optional<String> encoding = members.optionalText(name);
        if (encoding.isEmpty()) {
            return Optional.empty();
        }
        return switch (encoding.get()) {
            case "text" -> Optional.of(false);
            case "base64", "base64url" -> Optional.of(true);
            default ->
                throw members.error(
                        "\"" + name + "\" is \"" + encoding.get() + "\", but must be \"text\" or \"base64\"");
        };
    }

    /** Reads the field with which Cloudflare's bulk format marks an encoded value. */
    private static Optional<Boolean> base64Flag(RecordFields members) throws IOException {
        RecordFields.Field flag = members.take("base64");
        if (flag != null && !flag.text().equals("true") && !flag.text().equals("false")) {
            throw members.error("\"base64\" is " + RecordFields.abbreviate(flag) + ", but must be true or false");
        }
        return Optional.ofNullable(flag).map(given -> given.text().equals("true"));
    }

    private static ValueType valueType(RecordFields members) throws IOException {
        String name = members.optionalText("valueType").orElse("string");
        return ValueType.named(name)
                .orElseThrow(() -> members.error("\"valueType\" is \"" + name + "\", but must be string, hash or set"));
    }

    private static Optional<Instant> expiresAt(RecordFields members) throws IOException {
        Optional<String> text = members.optionalText("expiresAt");
        Optional<Instant> time = text.flatMap(TimeText::parse)
                .map(OffsetDateTime::toInstant)
                .filter(parsed -> !parsed.isAfter(LATEST_EXPIRY));
        if (text.isPresent() && time.isEmpty()) {
            throw members.error("\"expiresAt\" is \"" + text.get() + "\", but must be " + TimeText.FORM
                    + ", before the year 10000");
        }
        return time;
    }

    private static ByteString elements(RecordFields members, ValueType type) throws IOException {
        RecordFields.Field value = members.take("value");
        if (value == null) {
            throw members.error("\"value\" is missing");
        }
        List<byte[]> elements = new ArrayList<>();
        for (String text : JsonObjects.strings(members, value, type == ValueType.HASH)) {
            elements.add(members.bytes(text, false, "the value").toByteArray());
        }
        return RedisValues.json(elements, type);
    }

    /** Returns the older values. In the field "siblings" of a response, they follow the newest, and include deleted ones. */
    private static List<Entry> siblings(RecordFields members, String name, ByteString key, boolean isResponse)
            throws IOException {
        RecordFields.Field given = members.take(name);
        List<Entry> siblings = new ArrayList<>();
        for (RecordFields sibling :
                given == null ? List.<RecordFields>of() : JsonObjects.nested(members, name, given)) {
            if (!isResponse || !sibling.peek("deleted").equals("true")) {
                boolean base64 = isBase64(sibling, "encoding").orElse(false);
                ByteString value = sibling.value(base64 ? ReadOptions.Values.BASE64 : ReadOptions.Values.TEXT);
                siblings.add(new Entry(key, value, expiresAt(sibling), List.of()));
                sibling.drop(isResponse ? Set.of("version", "versionString", "deleted") : Set.of());
                sibling.rejectUnknownFields(false);
            }
        }
        return siblings.stream()
                .skip(isResponse && name.equals("siblings") ? 1 : 0)
                .toList();
    }

    /**
     * Reads a record completely, and places its key in the database that the option or the record names.
     *
     * @throws IOException if the record cannot be stored
     */
    Entry read(RecordFields members, ReadOptions options, SourceDatabase source) throws IOException {
        if (this == REDIS) {
            return readFromDump(members, options, source);
        }
        members.drop(options.ignored());
        Entry entry = entry(members, options);
        members.rejectUnknownFields(true);
        if (options.database().isEmpty()) {
            return entry;
        }
        source.require(String.valueOf(RedisDatabases.databaseOf(entry.key())), members);
        return entry.at(keyIn(options.database().getAsInt(), RedisDatabases.nameOf(entry.key()), members));
    }

    /** A dump has the name of a key and its database in separate fields. */
    private static Entry readFromDump(RecordFields members, ReadOptions options, SourceDatabase source)
            throws IOException {
        if (options.database().isPresent() || options.ignored().contains("db")) {
            source.require(members.peek("db"), members);
        }
        members.drop(options.ignored());
        Entry entry = REDIS.entry(members, options);
        long ofRecord = members.number("db");
        members.rejectUnknownFields(true);
        if (options.database().isEmpty() && (ofRecord < 0 || ofRecord >= RedisDatabases.COUNT)) {
            throw members.error("\"db\" is " + ofRecord + ", but must be from 0 to " + (RedisDatabases.COUNT - 1)
                    + ". Import that database alone, and choose another number with --database");
        }
        return entry.at(keyIn(options.database().orElse((int) ofRecord), entry.key(), members));
    }

    private static ByteString keyIn(int database, ByteString name, RecordFields members) throws IOException {
        try {
            return RedisDatabases.key(database, name);
        } catch (IllegalArgumentException reserved) {
            throw members.error(reserved.getMessage());
        }
    }

    private static Optional<String> ttl(RecordFields members) throws IOException {
        RecordFields.Field ttl = members.take("ttl");
        if (ttl == null || ttl.kind() == RecordFields.Kind.NULL || ttl.text().equals("-1")) {
            return Optional.empty();
        }
        return Optional.of(ttl.text());
    }

    private static Duration parseTtl(RecordFields members, String text) throws IOException {
        try {
            Duration ttl = DurationParser.parse(text);
            if (ttl.isZero() || ttl.compareTo(MAX_TTL) > 0) {
                throw new IllegalArgumentException("it is " + text + ", but must be between 1ms and 3650d");
            }
            return ttl;
        } catch (IllegalArgumentException e) {
            throw members.error("invalid ttl: " + e.getMessage());
        }
    }
}
