package io.kvcluster.node.seams;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Exposes the backing array of a {@link ByteString} without copying. Callers must not modify the array. */
public final class MessageBytes extends ByteOutput {
    private byte[] array = {};
    private int start;
    private int length;

    private MessageBytes() {}

    /** Returns a view of the bytes. Copies them only if they are not backed by a single array. */
    public static MessageBytes of(ByteString bytes) {
        MessageBytes view = new MessageBytes();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, view);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        if (view.length != bytes.size()) {
            view.writeLazy(bytes.toByteArray(), 0, bytes.size());
        }
        return view;
    }

    /** Returns the backing array, in which the bytes begin at {@link #start}. */
    public byte[] array() {
        return array;
    }

    public int start() {
        return start;
    }

    /** Returns the backing array if the bytes fill it, as received bytes do; otherwise a copy. */
    public byte[] toArray() {
        return array.length == length ? array : Arrays.copyOfRange(array, start, start + length);
    }

    @Override
    public void writeLazy(byte[] value, int offset, int count) {
        array = value;
        start = offset;
        length = count;
    }

    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] value, int offset, int count) {}

    @Override
    public void write(ByteBuffer value) {}

    @Override
    public void writeLazy(ByteBuffer value) {}
}
