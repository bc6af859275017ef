package io.kvcluster.node.version;

import io.kvcluster.node.command.ValueType;
import java.util.List;

/**
 * Encodes records and their metadata for the log, the index and the peer protocol. The encoding is canonical: equal
 * records have equal bytes.
 *
 * <p>Format: type and version (1 byte), ownership (varint), context ({@link ContextCodec}), sibling count (varint).
 * Then for each sibling, highest dot first: flags, the actor's position in the context (varint), the timestamp unless
 * it equals the context's (8 bytes), the expiry if any (varint), the value length unless it is a tombstone (varint),
 * and, in a record, the value. The version is 2 if a sibling is a hash or a set, and otherwise 1.
 */
public final class RecordCodec {
    private static final int FORM = 0xf0;
    private static final int VERSION = 0x0f;
    private static final int RECORD_V1 = 0x11;
    private static final int META_V1 = 0x21;
    private static final int TOMBSTONE = 1;
    private static final int EXPIRES = 2;
    /**
     * The sibling is its actor's latest dot, so its timestamp is omitted. This common case saves eight bytes per key in
     * the index.
     */
    private static final int LATEST_OF_ACTOR = 4;

    private static final int HASH = 8;
    private static final int SET = 16;
    private static final int TYPED_VERSION = 2;

    private static final int ALL_FLAGS = TOMBSTONE | EXPIRES | LATEST_OF_ACTOR | HASH | SET;
    private static final int MIN_SIBLING_BYTES = 2;

    private RecordCodec() {}

    public static byte[] encode(KeyRecord record) {
        byte[] bytes = new byte[encodedBytes(record)];
        encode(record, bytes, 0);
        return bytes;
    }

    /** Writes {@link #encodedBytes} bytes at the offset. The array must be large enough. */
    public static void encode(KeyRecord record, byte[] into, int at) {
        ByteSink out = new ByteSink(into, at);
        head(
                form(RECORD_V1, record.isTyped()),
                record.ownership(),
                record.context(),
                record.siblings().size(),
                out);
        for (Sibling sibling : record.siblings()) {
            sibling(sibling.meta(), record.context(), out);
            sibling.putValue(out);
        }
    }

    public static byte[] encode(RecordMeta meta) {
        List<SiblingMeta> siblings = meta.siblings();
        long bytes = headBytes(meta.ownership(), meta.context(), siblings.size());
        for (SiblingMeta sibling : siblings) {
            bytes += siblingBytes(sibling, meta.context());
        }
        ByteSink out = new ByteSink(Math.toIntExact(bytes));
        head(form(META_V1, isTyped(siblings)), meta.ownership(), meta.context(), siblings.size(), out);
        for (SiblingMeta sibling : siblings) {
            sibling(sibling, meta.context(), out);
        }
        return out.toBytes();
    }

    // The exact size, so that each array is allocated once.

    public static int encodedBytes(KeyRecord record) {
        long bytes = headBytes(
                record.ownership(), record.context(), record.siblings().size());
        for (Sibling sibling : record.siblings()) {
            bytes += siblingBytes(sibling.meta(), record.context())
                    + sibling.meta().valueBytes();
        }
        return Math.toIntExact(bytes);
    }

    public static int encodedBytes(Context context) {
        return ContextCodec.encodedBytes(context);
    }

    private static long headBytes(KeyOwnership ownership, Context context, int siblings) {
        return 1L
                + ByteSink.varintBytes(ownership.code())
                + ContextCodec.encodedBytes(context)
                + ByteSink.varintBytes(siblings);
    }

    /** Excludes the value. */
    private static long siblingBytes(SiblingMeta sibling, Context context) {
        Dot dot = sibling.dot();
        return 1L
                + ByteSink.varintBytes(context.indexOf(dot.actor()))
                + (context.highestOf(dot.actor()) == dot.hlc() ? 0 : Long.BYTES)
                + (sibling.expiryMillis() == 0 ? 0 : ByteSink.varintBytes(sibling.expiryMillis()))
                + (sibling.tombstone() ? 0 : ByteSink.varintBytes(sibling.valueBytes()));
    }

    /**
     * @param bytes shared with the record, so the caller must not modify them
     * @throws MalformedRecordException if they are not the output of {@link #encode}
     */
    public static KeyRecord decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /** Decodes a slice of an array. */
    public static KeyRecord decode(byte[] bytes, int start, int length) {
        ByteSource in = new ByteSource(bytes, start, start + length);
        KeyOwnership ownership = ownership(RECORD_V1, "a record", in);
        Context context = ContextCodec.decode(in);
        Sibling[] siblings = new Sibling[siblings(in)];
        for (int i = 0; i < siblings.length; i++) {
            SiblingMeta meta = sibling(context, in);
            siblings[i] = new Sibling(meta, bytes, in.skip(meta.valueBytes(), "value"));
        }
        in.requireEnd();
        try {
            KeyRecord record = new KeyRecord(ownership, List.of(siblings), context);
            checkVersion(bytes[start], record.isTyped());
            return record;
        } catch (IllegalArgumentException rule) {
            throw ByteSource.malformed(rule, 0);
        }
    }

    /** @throws MalformedRecordException if the bytes are not the output of {@link #encode(RecordMeta)} */
    public static RecordMeta decodeMeta(byte[] bytes) {
        ByteSource in = new ByteSource(bytes, 0, bytes.length);
        KeyOwnership ownership = ownership(META_V1, "record metadata", in);
        Context context = ContextCodec.decode(in);
        int count = siblings(in);
        List<SiblingMeta> siblings = count == 1 ? List.of(sibling(context, in)) : siblings(count, context, in);
        in.requireEnd();
        try {
            checkVersion(bytes[0], isTyped(siblings));
            return new RecordMeta(ownership, siblings, context);
        } catch (IllegalArgumentException rule) {
            throw ByteSource.malformed(rule, 0);
        }
    }

    /** Whether encoded metadata has any ownership other than leaderless, without decoding it. */
    public static boolean hasOwner(byte[] meta) {
        return meta.length > 1 && (meta[0] == META_V1 || isTyped(meta)) && meta[1] != 0;
    }

    /** Whether encoded metadata has a hash or a set, without decoding it. */
    public static boolean isTyped(byte[] meta) {
        return meta.length > 0 && meta[0] == form(META_V1, true);
    }

    private static boolean isTyped(List<SiblingMeta> siblings) {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).type() != ValueType.STRING) {
                return true;
            }
        }
        return false;
    }

    private static int form(int untyped, boolean typed) {
        return typed ? (untyped & FORM) | TYPED_VERSION : untyped;
    }

    private static void checkVersion(byte first, boolean typed) {
        if (((first & VERSION) == TYPED_VERSION) != typed) {
            throw new IllegalArgumentException(
                    "form version " + (first & VERSION) + (typed ? " with" : " without") + " a hash or a set");
        }
    }

    private static void head(int form, KeyOwnership ownership, Context context, int siblings, ByteSink out) {
        out.put8(form).putVarint(ownership.code());
        ContextCodec.encode(context, out);
        out.putVarint(siblings);
    }

    private static List<SiblingMeta> siblings(int count, Context context, ByteSource in) {
        SiblingMeta[] siblings = new SiblingMeta[count];
        for (int i = 0; i < count; i++) {
            siblings[i] = sibling(context, in);
        }
        return List.of(siblings);
    }

    private static int siblings(ByteSource in) {
        return in.getCount("number of siblings", MIN_SIBLING_BYTES, Integer.MAX_VALUE);
    }

    private static KeyOwnership ownership(int form, String what, ByteSource in) {
        int first = in.get8("form");
        if (first > form(form, true) && (first & FORM) == (form & FORM)) {
            throw ByteSource.malformed(
                    String.format(
                            "%s has form version %d, this software reads versions up to %d",
                            what, first & VERSION, TYPED_VERSION),
                    0);
        }
        if (first != form && first != form(form, true)) {
            throw ByteSource.malformed(String.format("form 0x%02x is not that of %s, 0x%02x", first, what, form), 0);
        }
        int start = in.at();
        int code = (int) in.getVarint("ownership", Integer.MAX_VALUE);
        KeyOwnership ownership = KeyOwnership.ofCode(code);
        if (ownership == null) {
            throw ByteSource.malformed("ownership " + code + " is not known", start);
        }
        return ownership;
    }

    private static void sibling(SiblingMeta sibling, Context context, ByteSink out) {
        Dot dot = sibling.dot();
        boolean latest = context.highestOf(dot.actor()) == dot.hlc();
        out.put8((sibling.tombstone() ? TOMBSTONE : 0)
                | (sibling.expiryMillis() != 0 ? EXPIRES : 0)
                | (latest ? LATEST_OF_ACTOR : 0)
                | (sibling.type() == ValueType.HASH ? HASH : 0)
                | (sibling.type() == ValueType.SET ? SET : 0));
        out.putVarint(context.indexOf(dot.actor()));
        if (!latest) {
            out.put64(dot.hlc());
        }
        if (sibling.expiryMillis() != 0) {
            out.putVarint(sibling.expiryMillis());
        }
        if (!sibling.tombstone()) {
            out.putVarint(sibling.valueBytes());
        }
    }

    private static SiblingMeta sibling(Context context, ByteSource in) {
        int start = in.at();
        int flags = in.get8("sibling flags");
        if ((flags & ~ALL_FLAGS) != 0 || (flags & (HASH | SET)) == (HASH | SET)) {
            throw ByteSource.malformed(String.format("sibling flags 0x%02x are not known", flags), start);
        }
        Context.Entry entry = context.entries().get(entryIndex(context, in));
        boolean latest = (flags & LATEST_OF_ACTOR) != 0;
        long hlc = latest ? entry.hlc() : in.get64("sibling timestamp");
        if (!latest && hlc == entry.hlc()) {
            throw ByteSource.malformed("sibling timestamp is encoded although it equals the context's", start);
        }
        boolean tombstone = (flags & TOMBSTONE) != 0;
        long expiry = (flags & EXPIRES) == 0 ? 0 : in.getVarint("expiry", Hlc.MAX_MILLIS);
        if (expiry == 0 && (flags & EXPIRES) != 0) {
            throw ByteSource.malformed("expiry is encoded although it is 0", start);
        }
        int valueBytes = tombstone ? 0 : (int) in.getVarint("value length", Integer.MAX_VALUE);
        ValueType type = (flags & HASH) != 0 ? ValueType.HASH : (flags & SET) != 0 ? ValueType.SET : ValueType.STRING;
        try {
            return new SiblingMeta(new Dot(hlc, entry.actor()), tombstone, expiry, valueBytes, type);
        } catch (IllegalArgumentException rule) {
            throw ByteSource.malformed(rule, start);
        }
    }

    private static int entryIndex(Context context, ByteSource in) {
        if (context.isEmpty()) {
            throw ByteSource.malformed("a sibling needs a context that covers it, but the context is empty", in.at());
        }
        return (int) in.getVarint(
                "position of the sibling's actor", context.entries().size() - 1L);
    }
}
