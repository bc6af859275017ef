package io.kvcluster.node.redis;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The arguments of SET, SETEX, PSETEX and GETEX. */
final class SetOptions {
    private final Invocation call;
    private int valueAt = 2;
    private int amountAt;
    private @Nullable Timing timing;

    /** NX, XX or empty. */
    private String condition = "";

    /** An option that concerns the expiry, or empty. */
    private String lifetime = "";

    private boolean returnsOld;

    private SetOptions(Invocation call) {
        this.call = call;
    }

    static SetOptions ofSet(Invocation call) {
        SetOptions options = new SetOptions(call);
        if (call.command().name().equals("set")) {
            options.parse(3, Set.of("nx", "xx", "get", "keepttl"));
        } else {
            options.timing = call.command().name().equals("setex") ? Timing.EX : Timing.PX;
            options.amountAt = 2;
            options.valueAt = 3;
        }
        return options;
    }

    static SetOptions ofGetEx(Invocation call) {
        SetOptions options = new SetOptions(call);
        options.parse(2, Set.of("persist"));
        return options;
    }

    private void parse(int first, Set<String> flags) {
        for (int i = first; i < call.size(); i++) {
            String option = call.word(i);
            if (Set.of("ex", "px", "exat", "pxat").contains(option) && i + 1 < call.size()) {
                lifetime = only(lifetime, option);
                timing = Timing.valueOf(option.toUpperCase(Locale.ROOT));
                amountAt = ++i;
            } else if (!flags.contains(option)) {
                throw ReplyException.syntax();
            } else if (option.equals("get")) {
                returnsOld = true;
            } else if (option.equals("nx") || option.equals("xx")) {
                condition = only(condition, option);
            } else {
                lifetime = only(lifetime, option);
            }
        }
    }

    /** An option may be repeated, but not combined with its alternatives. */
    private static String only(String earlier, String option) {
        if (!earlier.isEmpty() && !earlier.equals(option)) {
            throw ReplyException.syntax();
        }
        return option;
    }

    byte[] value() {
        return call.argument(valueAt);
    }

    boolean allows(boolean exists) {
        return !condition.equals(exists ? "nx" : "xx");
    }

    boolean returnsOld() {
        return returnsOld;
    }

    boolean keepsTtl() {
        return lifetime.equals("keepttl");
    }

    boolean mentionsLifetime() {
        return !lifetime.isEmpty();
    }

    boolean isAbsolute() {
        return timing != null && timing.absolute;
    }

    /** 0 for none. */
    long expiresAtMillis(long nowMillis) {
        if (timing == null) {
            return 0;
        }
        long amount = call.integer(amountAt);
        if (amount <= 0) {
            throw Timing.invalid(call);
        }
        return timing.toUnixMillis(call, amount, nowMillis);
    }
}
