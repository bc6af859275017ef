package io.kvcluster.client.cli.lock;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts the signals that stop or control a process. At first, a signal interrupts the thread that created this object.
 * Later, signals are forwarded.
 *
 * <p>A shutdown hook cannot tell signals apart, so this uses {@code sun.misc.Signal} from the module jdk.unsupported.
 * It does so by reflection, because javac's warning about that class cannot be suppressed.
 */
final class Signals implements AutoCloseable {
    enum Signal {
        HUP,
        INT,
        QUIT,
        TERM,
        ALRM,
        USR1,
        USR2,
        WINCH;

        /** Daemons use the other signals for control, and signal their workers themselves. */
        boolean reachesDescendants() {
            return this == INT || this == TERM;
        }

        /** Log rotation or a resized terminal must not stop a waiter. */
        boolean stopsWaiting() {
            return this != USR1 && this != USR2 && this != WINCH;
        }

        int number() {
            try {
                Object signal = toJdk();
                return (int) signal.getClass().getMethod("getNumber").invoke(signal);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("this JVM does not know SIG" + this, e);
            }
        }

        private Object toJdk() throws ReflectiveOperationException {
            return Class.forName("sun.misc.Signal").getConstructor(String.class).newInstance(name());
        }
    }

    private final Map<Signal, Object> previousHandlers = new EnumMap<>(Signal.class);
    private @Nullable Thread waiter = Thread.currentThread();
    private @Nullable Consumer<Signal> receiver;
    private @Nullable Signal pending;
    private final QuitSignal quit = new QuitSignal(() -> received(Signal.QUIT));

    private Signals() {}

    static Signals intercept() {
        Signals signals = new Signals();
        for (Signal signal : EnumSet.complementOf(EnumSet.of(Signal.QUIT))) {
            signals.previousHandlers.put(signal, install(signal, handler(() -> signals.received(signal))));
        }
        return signals;
    }

    /** Clears the calling thread's interrupt flag, and returns the signal that has set it. */
    synchronized Optional<Signal> stopInterrupting() {
        waiter = null;
        boolean _ = Thread.interrupted();
        return Optional.ofNullable(pending);
    }

    /** Also forwards a signal that has arrived since {@link #stopInterrupting}. */
    synchronized void forwardTo(Consumer<Signal> newReceiver) {
        receiver = newReceiver;
        if (pending != null) {
            newReceiver.accept(pending);
        }
    }

    private synchronized void received(Signal signal) {
        if (receiver != null) {
            receiver.accept(signal);
        } else if (signal.stopsWaiting()) {
            pending = signal;
            if (waiter != null) {
                waiter.interrupt();
            }
        }
    }

    @Override
    public void close() {
        quit.close();
        previousHandlers.forEach(Signals::install);
    }

    private static Object handler(Runnable action) {
        try {
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(action);
            return MethodHandleProxies.asInterfaceInstance(
                    Class.forName("sun.misc.SignalHandler"), MethodHandles.dropArguments(run, 0, Object.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JVM cannot handle signals", e);
        }
    }

    /** Returns the previous handler. */
    private static Object install(Signal signal, Object handler) {
        try {
            Class<?> type = Class.forName("sun.misc.Signal");
            return type.getMethod("handle", type, Class.forName("sun.misc.SignalHandler"))
                    .invoke(null, signal.toJdk(), handler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JVM cannot handle SIG" + signal, e);
        }
    }
}
