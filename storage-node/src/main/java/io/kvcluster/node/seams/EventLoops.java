package io.kvcluster.node.seams;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.PlatformDependent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The Netty event loops, which act as core loops and also serve client and peer connections. A request that arrives on
 * its partition's loop is handled from socket to socket by one thread, and the output of an iteration is sent in that
 * iteration (ADR 8).
 */
public final class EventLoops implements AutoCloseable {
    private final EventLoopGroup group;
    private final Consumer<Throwable> onBug;
    private volatile boolean closed;

    /**
     * @param name the prefix of the thread names
     * @param onBug called when a task throws
     */
    public EventLoops(String name, int count, Consumer<Throwable> onBug) {
        this.onBug = onBug;
        IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        this.group = new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory(name, true), io);
        for (EventExecutor executor : group) {
            // If an Error kills a loop's thread, Netty only logs it and then rejects all tasks for that loop.
            executor.terminationFuture().addListener(ended -> {
                if (!closed) {
                    onBug.accept(new IllegalStateException("an event loop terminated unexpectedly", ended.cause()));
                }
            });
        }
    }

    /** Returns the limit on direct memory, which all connections of the process share. */
    public static long directMemoryBytes() {
        return PlatformDependent.maxDirectMemory();
    }

    /**
     * Returns the event loops as core loops, in a fixed order.
     *
     * @param mailbox maximum number of queued tasks per loop
     */
    public List<Loop> loops(int mailbox) {
        List<Loop> loops = new ArrayList<>();
        for (EventExecutor executor : group) {
            loops.add(new NetworkLoop((EventLoop) executor, mailbox, onBug));
        }
        return loops;
    }

    /** Returns the event loop group, for use by gRPC. */
    public EventLoopGroup group() {
        return group;
    }

    public Class<? extends Channel> clientChannel() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    public Class<? extends ServerChannel> serverChannel() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** Returns the calling thread's event loop, or any event loop if called from another thread. */
    public EventLoop current() {
        for (EventExecutor executor : group) {
            if (executor.inEventLoop()) {
                return (EventLoop) executor;
            }
        }
        return group.next();
    }

    /** Stops the threads and closes their remaining connections, waiting up to one second. */
    @Override
    public void close() {
        closed = true;
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
}
