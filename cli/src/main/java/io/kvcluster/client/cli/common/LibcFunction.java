package io.kvcluster.client.cli.common;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** A function of the C library, for the process control that the JDK lacks. */
public final class LibcFunction {
    private final MethodHandle handle;

    public LibcFunction(String name, FunctionDescriptor signature, Linker.Option... options) {
        this.handle = Linker.nativeLinker().downcallHandle(address(name), signature, options);
    }

    public static LibcFunction returningInt(String name, MemoryLayout... parameters) {
        return new LibcFunction(name, FunctionDescriptor.of(ValueLayout.JAVA_INT, parameters));
    }

    public static MemorySegment address(String name) {
        return Linker.nativeLinker().defaultLookup().findOrThrow(name);
    }

    public Object call(Object... arguments) {
        try {
            return handle.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("a call to the C library failed", e);
        }
    }
}
