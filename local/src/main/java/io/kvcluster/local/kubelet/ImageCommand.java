package io.kvcluster.local.kubelet;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The Java program that local mode runs in place of a container image.
 *
 * @param image prefix of the image names that this command replaces, usually the name without a tag
 * @param javaFlags JVM flags; heap flags are derived from the container's memory limit
 * @param classPath value for {@code java -cp}
 * @param environment default variables of the image, which the pod spec overrides
 */
public record ImageCommand(
        String image, List<String> javaFlags, String classPath, String mainClass, Map<String, String> environment) {
    public ImageCommand {
        if (image.isEmpty() || classPath.isEmpty() || mainClass.isEmpty()) {
            throw new IllegalArgumentException("image, classPath and mainClass must not be empty");
        }
        javaFlags = List.copyOf(javaFlags);
        environment = Map.copyOf(environment);
    }

    /** Returns a copy with an additional JVM flag. */
    public ImageCommand withJavaFlag(String javaFlag) {
        return new ImageCommand(
                image,
                Stream.concat(javaFlags.stream(), Stream.of(javaFlag)).toList(),
                classPath,
                mainClass,
                environment);
    }

    boolean matches(String wanted) {
        return wanted.startsWith(image);
    }
}
