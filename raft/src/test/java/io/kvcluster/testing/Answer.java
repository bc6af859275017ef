package io.kvcluster.testing;

/** The class that {@link SourcePatchTest} patches. */
final class Answer {
    private Answer() {}

    static int get() {
        return 40 + 2;
    }
}
