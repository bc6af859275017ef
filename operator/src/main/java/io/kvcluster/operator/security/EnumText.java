package io.kvcluster.operator.security;

import com.google.common.base.CaseFormat;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts enum constants to and from their spelling in Kubernetes objects. */
final class EnumText {
    private EnumText() {}

    static String of(Enum<?> constant) {
        return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, constant.name());
    }

    static <E extends Enum<E>> Optional<E> parse(Class<E> type, @Nullable String text) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> of(constant).equals(text))
                .findFirst();
    }

    /** Returns the highest value that an annotation has on any of the objects. */
    static <E extends Enum<E>> Optional<E> highest(Class<E> type, String annotation, Stream<ObjectMeta> objects) {
        return objects.flatMap(metadata -> Stream.ofNullable(metadata.getAnnotations()))
                .flatMap(annotations -> parse(type, annotations.get(annotation)).stream())
                .max(Comparator.naturalOrder());
    }
}
