package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Determines whether a KvCluster owns an object. Names and labels can be copied, so only the controller reference
 * counts or, for an object without a controller, the {@link Labels#ADOPT} annotation.
 */
public final class Owner {
    private Owner() {}

    public static boolean isOurs(HasMetadata cluster, HasMetadata object) {
        Optional<OwnerReference> controller = controller(object);
        return controller.isPresent()
                ? Objects.equals(
                        controller.get().getUid(), cluster.getMetadata().getUid())
                : cluster.getMetadata().getName().equals(annotation(object, Labels.ADOPT));
    }

    /** Returns whether the object was orphaned by a deleted KvCluster of the same name. */
    public static boolean isOrphaned(HasMetadata cluster, HasMetadata object) {
        Map<String, String> labels = object.getMetadata().getLabels();
        return controller(object).isEmpty()
                && labels != null
                && Labels.MANAGER.equals(labels.get("app.kubernetes.io/managed-by"))
                && cluster.getMetadata().getName().equals(labels.get(Labels.CLUSTER));
    }

    /** Returns the object's controller as Kind/name, if it has one. */
    public static Optional<String> nameOf(HasMetadata object) {
        return controller(object).map(owner -> owner.getKind() + "/" + owner.getName());
    }

    private static Optional<OwnerReference> controller(HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController()))
                .findFirst();
    }

    private static String annotation(HasMetadata object, String name) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(name, "");
    }
}
