package io.kvcluster.node.redis.lua;

import com.google.common.base.Suppliers;
import io.kvcluster.node.seams.NativeLibraries;
import java.lang.foreign.SymbolLookup;
import java.util.function.Supplier;

/** Loads the native library once. After a failure it tries again, which the initializer of {@link LuaState} could not. */
final class LuaLibrary {
    private static final Supplier<SymbolLookup> LOADED =
            Suppliers.memoize(() -> NativeLibraries.load("lua51", "Lua scripts"));

    private LuaLibrary() {}

    /** @throws NativeLibraries.Unavailable if it cannot be loaded */
    static SymbolLookup load() {
        return LOADED.get();
    }
}
