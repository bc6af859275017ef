package io.kvcluster.node.seams;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An archive in memory, which can be switched off. */
public final class MemoryArchive implements Archive {
    private final TreeMap<String, byte[]> objects = new TreeMap<>();
    private @Nullable IOException failure;
    private Predicate<String> unlisted = _ -> false;
    private Predicate<String> refusesPut = _ -> false;
    private BooleanSupplier losesResponse = () -> false;

    public void setAvailable(boolean now) {
        failWith(now ? null : new IOException("the archive is unavailable"));
    }

    public void failWith(@Nullable IOException next) {
        failure = next;
    }

    /** @param condition decides whether a put fails after it has stored the object */
    public void loseResponsesIf(BooleanSupplier condition) {
        losesResponse = condition;
    }

    /** @param condition decides by an object's name whether its put fails */
    public void refusePutsIf(Predicate<String> condition) {
        refusesPut = condition;
    }

    public void omitFromListings(Predicate<String> names) {
        unlisted = names;
    }

    /** The objects by name. Tests may modify them. */
    public Map<String, byte[]> objects() {
        return objects;
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        checkAvailable();
        if (refusesPut.test(name)) {
            throw new IOException("the put was refused");
        }
        byte[] earlier = objects.put(name, content);
        if (earlier != null && !Arrays.equals(earlier, content)) {
            throw new AssertionError(name + " was overwritten");
        }
        if (losesResponse.getAsBoolean()) {
            throw new IOException("the response was lost");
        }
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        checkAvailable();
        byte[] content = objects.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return Arrays.copyOfRange(
                content, (int) Math.min(offset, content.length), (int) Math.min(offset + length, content.length));
    }

    @Override
    public List<Entry> list(String folder, String after) throws IOException {
        checkAvailable();
        return objects.tailMap(folder + "/").keySet().stream()
                .takeWhile(name -> name.startsWith(folder + "/"))
                .filter(name -> name.compareTo(after) > 0 && name.lastIndexOf('/') == folder.length())
                .filter(unlisted.negate())
                .map(name -> new Entry(name, objects.get(name).length))
                .toList();
    }

    @Override
    public List<String> folders(String parent) throws IOException {
        checkAvailable();
        String prefix = parent.isEmpty() ? "" : parent + "/";
        List<String> folders = new ArrayList<>();
        for (String name = objects.ceilingKey(prefix); name != null && name.startsWith(prefix); ) {
            int slash = name.indexOf('/', prefix.length());
            if (slash >= 0) {
                folders.add(name.substring(0, slash));
            }
            name = objects.higherKey(slash < 0 ? name : name.substring(0, slash + 1) + Character.MAX_VALUE);
        }
        return folders.stream().sorted().toList();
    }

    @Override
    public void delete(String name) throws IOException {
        checkAvailable();
        objects.remove(name);
    }

    private void checkAvailable() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }
}
