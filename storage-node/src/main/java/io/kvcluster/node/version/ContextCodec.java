package io.kvcluster.node.version;

import java.util.List;

/**
 * Encodes a context: the entry count (varint), then for each entry in actor order the store ID (8 bytes), incarnation
 * (varint) and timestamp (8 bytes).
 */
final class ContextCodec {
    static final int MIN_ENTRY_BYTES = Long.BYTES + 1 + Long.BYTES;
    static final int MAX_ENTRY_BYTES = Long.BYTES + 5 + Long.BYTES;
    private static final long MAX_UINT32 = 0xffff_ffffL;

    private ContextCodec() {}

    static void encode(Context context, ByteSink out) {
        out.putVarint(context.entries().size());
        for (Context.Entry entry : context.entries()) {
            out.put64(entry.actor().storeId())
                    .putVarint(Integer.toUnsignedLong(entry.actor().incarnation()))
                    .put64(entry.hlc());
        }
    }

    static int encodedBytes(Context context) {
        int bytes = ByteSink.varintBytes(context.entries().size());
        for (Context.Entry entry : context.entries()) {
            bytes += 2 * Long.BYTES
                    + ByteSink.varintBytes(Integer.toUnsignedLong(entry.actor().incarnation()));
        }
        return bytes;
    }

    static Context decode(ByteSource in) {
        int start = in.at();
        int count = in.getCount("number of context entries", MIN_ENTRY_BYTES, Context.MAX_ENTRIES);
        try {
            if (count == 1) {
                return Context.of(List.of(entry(in))); // the common case needs no array
            }
            Context.Entry[] entries = new Context.Entry[count];
            for (int i = 0; i < count; i++) {
                entries[i] = entry(in);
            }
            return Context.of(List.of(entries));
        } catch (IllegalArgumentException rule) {
            throw ByteSource.malformed(rule, start);
        }
    }

    private static Context.Entry entry(ByteSource in) {
        long storeId = in.get64("store id");
        int incarnation = (int) in.getVarint("incarnation", MAX_UINT32);
        long hlc = in.get64("context timestamp");
        return new Context.Entry(new Actor(storeId, incarnation), hlc);
    }
}
