package io.kvcluster.client.bench;

import java.util.Arrays;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The probability distribution over the key indexes 0 to n-1. */
public enum KeyDistribution {
    UNIFORM {
        @Override
        public Chooser over(int keys) {
            return random -> random.nextInt(keys);
        }
    },
    /** Exponent 0.99 as in YCSB: key 0 is the hottest. */
    ZIPFIAN {
        @Override
        public Chooser over(int keys) {
            double[] cumulative = new double[keys];
            double sum = 0;
            for (int i = 0; i < keys; i++) {
                sum += 1 / Math.pow(i + 1.0, 0.99);
                cumulative[i] = sum;
            }
            double total = sum;
            return random -> {
                int found = Arrays.binarySearch(cumulative, random.nextDouble() * total);
                return Math.min(keys - 1, found >= 0 ? found : -found - 1);
            };
        }
    };

    /** Draws key indexes. Thread-safe if each thread has its own random generator. */
    @FunctionalInterface
    public interface Chooser {
        int next(RandomGenerator random);
    }

    public abstract Chooser over(int keys);

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
