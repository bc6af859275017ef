package io.kvcluster.client.cli.common;

import static java.lang.foreign.ValueLayout.ADDRESS;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The environment and file descriptors that {@code bin/kv} was started with, before Bash and the JVM changed them. */
public final class Caller {
    private static final LibcFunction GETENV = new LibcFunction("getenv", FunctionDescriptor.of(ADDRESS, ADDRESS));

    private Caller() {}

    /** Returns a mutable map of {@link NativeText}. If the script has saved nothing, this is the JVM's environment. */
    public static Map<String, String> environment() {
        Map<String, String> variables = new LinkedHashMap<>();
        Integer saved = Integer.getInteger("kvcluster.caller.variables");
        if (saved == null) {
            System.getenv().keySet().forEach(name -> variables.put(name, variable(name)));
            return variables;
        }
        for (int i = 0; i < saved; i++) {
            String[] entry = variable("KV_CALLER_" + i).split("=", 2);
            if (entry.length == 2) {
                variables.putIfAbsent(entry[0], entry[1]);
            }
        }
        return variables;
    }

    /** Gives a child the caller's environment. The JDK cannot set undecodable values, so these are inherited. */
    public static ProcessBuilder withEnvironment(ProcessBuilder child) {
        Map<String, String> variables = environment();
        child.environment().keySet().removeIf(name -> !variables.containsKey(name));
        variables.forEach((name, value) -> {
            if (!value.equals(variable(name)) || value.isEmpty()) {
                child.environment().put(name, value);
            }
        });
        return child;
    }

    /** Returns the names of the inherited entries of {@code /dev/fd}. */
    public static List<String> descriptors() {
        return List.of(
                System.getProperty("kvcluster.caller.descriptors", "0,1,2").split(",", -1));
    }

    /** Unlike {@link System#getenv}, this keeps undecodable bytes. */
    private static String variable(String name) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment value = (MemorySegment) GETENV.call(arena.allocateFrom(name));
            return value.address() == 0
                    ? ""
                    : NativeText.decode(value.reinterpret(Integer.MAX_VALUE)
                            .getString(0, StandardCharsets.ISO_8859_1)
                            .getBytes(StandardCharsets.ISO_8859_1));
        }
    }
}
