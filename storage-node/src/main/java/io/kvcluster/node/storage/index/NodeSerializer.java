package io.kvcluster.node.storage.index;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.serializer.SerializerByteArray;

/**
 * Serializes the keys or values of one table node. Unlike MapDB's serializer, it reads a single element without
 * deserializing the others. The node ends with a non-zero byte, so that the padding after a table can be cut off.
 */
final class NodeSerializer extends SerializerByteArray {
    static final NodeSerializer INSTANCE = new NodeSerializer();
    private static final int END = 0xff;

    private NodeSerializer() {}

    @Override
    public int compare(byte[] first, byte[] second) {
        return Arrays.compareUnsigned(first, second);
    }

    @Override
    public int valueArraySearch(Object elements, byte[] key) {
        return Arrays.binarySearch((byte[][]) elements, key, this);
    }

    @Override
    public void valueArraySerialize(DataOutput2 out, Object elements) throws IOException {
        for (byte[] element : (byte[][]) elements) {
            serialize(out, element);
        }
        out.write(END);
    }

    @Override
    public byte[] deserialize(DataInput2 in, int available) throws IOException {
        byte[] element = new byte[in.unpackInt()];
        in.internalByteBuffer().get(in.getPos(), element);
        in.skipBytes(element.length);
        return element;
    }

    @Override
    public byte[][] valueArrayDeserialize(DataInput2 in, int size) throws IOException {
        byte[][] elements = new byte[size][];
        for (int i = 0; i < size; i++) {
            elements[i] = deserialize(in, -1);
        }
        return elements;
    }

    @Override
    public byte[] valueArrayBinaryGet(DataInput2 in, int size, int position) throws IOException {
        for (int i = 0; i < position; i++) {
            in.skipBytes(in.unpackInt());
        }
        return deserialize(in, -1);
    }

    @Override
    @SuppressWarnings("rawtypes") // The signature is MapDB's.
    public int valueArrayBinarySearch(byte[] key, DataInput2 in, int size, Comparator ignored) throws IOException {
        for (int i = 0; i < size; i++) {
            int order = compare(deserialize(in, -1), key);
            if (order >= 0) {
                return order == 0 ? i : -i - 1;
            }
        }
        return -size - 1;
    }
}
