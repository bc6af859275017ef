package io.kvcluster.e2e.earlier;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The Java client of another release. Its classes have the same names as today's, so it is called by reflection. */
public final class ReleasedClient implements AutoCloseable {
    private final ClassLoader classes;
    private final Object client;

    public ReleasedClient(Release release, List<Address> seeds) throws ReflectiveOperationException {
        this.classes = release.classes();
        Class<?> address = released(Address.class);
        Object addresses = Array.newInstance(address, seeds.size());
        for (int i = 0; i < seeds.size(); i++) {
            Address seed = seeds.get(i);
            Array.set(
                    addresses,
                    i,
                    address.getConstructor(String.class, int.class).newInstance(seed.host(), seed.port()));
        }
        Class<?> config = released(KvClientConfig.class);
        this.client = released(KvClient.class)
                .getMethod("connect", config)
                .invoke(null, config.getMethod("of", addresses.getClass()).invoke(null, addresses));
    }

    /** @param folder receives the release's jar, and must exist until the client is closed */
    public static ReleasedClient of(String commit, Path folder, List<Address> seeds)
            throws IOException, ReflectiveOperationException {
        return new ReleasedClient(Release.of(commit, folder), seeds);
    }

    /** @throws AssertionError unless the write is applied */
    public void put(String key, String value, Level level) throws ReflectiveOperationException {
        Object outcome =
                call(client, "put", ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), options(level));
        if (!outcome.getClass().getSimpleName().equals("Applied")) {
            throw new AssertionError("put " + key + " at " + level.label() + ": " + outcome);
        }
    }

    /** @return an empty string if the key does not exist */
    public String get(String key, Level level) throws ReflectiveOperationException {
        Object outcome = call(client, "get", ByteString.copyFromUtf8(key), options(level));
        return switch (outcome.getClass().getSimpleName()) {
            case "Found" -> ((ByteString) call(outcome, "value")).toStringUtf8();
            case "NotFound" -> "";
            default -> throw new AssertionError("get " + key + " at " + level.label() + ": " + outcome);
        };
    }

    /** The epoch of the ring by which the client routes requests, or 0 if it has none. */
    public long ringEpoch() throws ReflectiveOperationException {
        Optional<?> ring = (Optional<?>) call(client, "ring");
        return ring.isEmpty() ? 0 : (long) call(ring.get(), "epoch");
    }

    private Object options(Level level) throws ReflectiveOperationException {
        return call(
                released(RequestOptions.class).getField("DEFAULT").get(null),
                "at",
                released(Level.class).getField(level.name()).get(null));
    }

    private Class<?> released(Class<?> today) throws ClassNotFoundException {
        return classes.loadClass(today.getName());
    }

    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Arrays.stream(target.getClass().getMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(target.getClass().getName() + "." + name));
        return method.invoke(target, arguments);
    }

    @Override
    public void close() throws ReflectiveOperationException {
        call(client, "close");
    }
}
