package io.kvcluster.resolver;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Tests on random values that a {@link ConflictResolver} is commutative, associative, idempotent and deterministic. Use
 * it in the resolver's unit tests:
 * <pre>{@code
 * ResolverLaws.of(new CartResolver()).values(random -> anyCart(random)).check();
 * }</pre>
 *
 * <p>Generate realistic values from a small domain, so that equal and overlapping values occur often. A violation
 * throws an {@link AssertionError} with the law, the values in hex and the seed that reproduces them. Instances are
 * immutable.
 */
public final class ResolverLaws {
    private static final int CASES = 1_000;
    private static final byte[] KEY = {'k'};

    private final ConflictResolver resolver;
    private final Function<RandomGenerator, byte[]> values;
    private final int cases;
    private final long seed;

    private ResolverLaws(ConflictResolver resolver, Function<RandomGenerator, byte[]> values, int cases, long seed) {
        this.resolver = resolver;
        this.values = values;
        this.cases = cases;
        this.seed = seed;
    }

    /** Creates a check with 1,000 cases of short random byte arrays and a fixed seed. */
    public static ResolverLaws of(ConflictResolver resolver) {
        return new ResolverLaws(Objects.requireNonNull(resolver), ResolverLaws::anyBytes, CASES, 1);
    }

    /**
     * Creates a check for the resolver that {@link ServiceLoader} finds under this name. Nodes load resolvers the same
     * way, so this also tests the JAR's {@code META-INF/services} entry.
     *
     * @throws AssertionError unless exactly one resolver has the name
     */
    public static ResolverLaws ofInstalled(String name) {
        var found = ServiceLoader.load(ConflictResolver.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(each -> each.name().equals(name))
                .toList();
        if (found.size() != 1) {
            throw new AssertionError(found.size() + " resolvers named " + name
                    + " are installed, but exactly one is required; see META-INF/services/"
                    + ConflictResolver.class.getName());
        }
        return of(found.getFirst());
    }

    /** Returns a copy that uses this value generator. The generator must take all randomness from its argument. */
    public ResolverLaws values(Function<RandomGenerator, byte[]> maker) {
        return new ResolverLaws(resolver, Objects.requireNonNull(maker), cases, seed);
    }

    /** Returns a copy that tests this number of value triples, at least 1. */
    public ResolverLaws cases(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("cases is " + number + ", but must be at least 1");
        }
        return new ResolverLaws(resolver, values, number, seed);
    }

    /** Returns a copy that uses this seed. Pass the seed from a failure message to reproduce the failure. */
    public ResolverLaws seed(long other) {
        return new ResolverLaws(resolver, values, cases, other);
    }

    /**
     * Runs the check.
     *
     * @throws AssertionError for the first law that is violated
     */
    public void check() {
        if (!resolver.name().matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
            throw new AssertionError("the name '" + resolver.name()
                    + "' must be 1 to 63 characters from a-z, 0-9 and -, beginning and ending with a letter or digit");
        }
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < cases; i++) {
            byte[] a = values.apply(random);
            byte[] b = values.apply(random);
            byte[] c = values.apply(random);
            // Nodes merge the results of earlier merges, so the laws are checked on merged values too.
            byte[] ab = merge(a, b);
            same("deterministic: merge(a, b) twice", merge(a, b), ab, a, b, c);
            same("commutative: merge(b, a) = merge(a, b)", merge(b, a), ab, a, b, c);
            same(
                    "associative: merge(merge(a, b), c) = merge(a, merge(b, c))",
                    merge(ab, c),
                    merge(a, merge(b, c)),
                    a,
                    b,
                    c);
            same("idempotent: merge(m, a) = m for m = merge(a, b)", merge(ab, a), ab, a, b, c);
            same("idempotent: merge(m, m) = m for m = merge(a, b)", merge(ab, ab), ab, a, b, c);
        }
    }

    private byte[] merge(byte[] left, byte[] right) {
        try {
            return Objects.requireNonNull(
                    resolver.merge(KEY.clone(), left.clone(), right.clone()), "merge returned null");
        } catch (RuntimeException thrown) {
            throw new AssertionError(
                    "merge must not throw, but did for " + hex(left) + " and " + hex(right) + " (seed " + seed + ")",
                    thrown);
        }
    }

    private void same(String law, byte[] one, byte[] other, byte[] a, byte[] b, byte[] c) {
        if (!Arrays.equals(one, other)) {
            throw new AssertionError("not " + law + ": " + hex(one) + " differs from " + hex(other) + " with a="
                    + hex(a) + " b=" + hex(b) + " c=" + hex(c) + " (seed " + seed + ")");
        }
    }

    private static String hex(byte[] bytes) {
        return "0x" + HexFormat.of().formatHex(bytes);
    }

    private static byte[] anyBytes(RandomGenerator random) {
        byte[] bytes = new byte[random.nextInt(5)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextInt(4);
        }
        return bytes;
    }
}
