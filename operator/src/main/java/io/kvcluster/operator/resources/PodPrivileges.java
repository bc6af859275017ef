package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvClusterSpec;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds privileged settings in a pod template: host access, root, or another identity. Storage nodes need none of them,
 * and a user who may create a KvCluster may not be allowed to create such pods directly. The list follows the
 * Kubernetes Pod Security Standards, for fields that are set.
 */
public final class PodPrivileges {
    /** The only capability that the Restricted standard allows. */
    private static final String ALLOWED_CAPABILITY = "NET_BIND_SERVICE";

    private final Set<String> found = new TreeSet<>();

    private PodPrivileges() {}

    /**
     * Returns the privileged settings in spec.podTemplate, each as field and value. The operator's own template has
     * none.
     */
    public static Set<String> of(KvClusterSpec spec) {
        if (spec.podTemplate() == null) {
            return Set.of();
        }
        PodTemplateSpec overlay =
                Serialization.unmarshal(Serialization.asJson(spec.podTemplate()), PodTemplateSpec.class);
        return overlay.getSpec() == null ? Set.of() : of(overlay.getSpec());
    }

    public static Set<String> of(PodSpec pod) {
        PodPrivileges privileges = new PodPrivileges();
        privileges.pod(pod);
        return privileges.found;
    }

    private void pod(PodSpec pod) {
        add(Boolean.TRUE.equals(pod.getHostNetwork()), "hostNetwork: true");
        add(Boolean.TRUE.equals(pod.getHostPID()), "hostPID: true");
        add(Boolean.TRUE.equals(pod.getHostIPC()), "hostIPC: true");
        String account = Objects.requireNonNullElse(pod.getServiceAccountName(), "");
        add(!account.isEmpty(), "serviceAccountName: " + account);
        String older = Objects.requireNonNullElse(pod.getServiceAccount(), "");
        add(!older.isEmpty(), "serviceAccountName: " + older);
        pod.getVolumes().stream()
                .filter(volume -> volume.getHostPath() != null)
                .forEach(volume ->
                        found.add("volumes: hostPath " + volume.getHostPath().getPath()));
        if (pod.getSecurityContext() != null) {
            var context = pod.getSecurityContext();
            user("securityContext", context.getRunAsUser(), context.getRunAsNonRoot());
            seccomp("securityContext", context.getSeccompProfile());
            context.getSysctls().forEach(sysctl -> found.add("securityContext.sysctls: " + sysctl.getName()));
        }
        pod.getContainers().forEach(container -> container("containers", container));
        pod.getInitContainers().forEach(container -> container("initContainers", container));
    }

    private void container(String list, Container container) {
        String path = list + "[" + container.getName() + "].";
        container.getPorts().stream()
                .filter(port -> port.getHostPort() != null && port.getHostPort() > 0)
                .forEach(port -> found.add(path + "ports: hostPort " + port.getHostPort()));
        SecurityContext context = container.getSecurityContext();
        if (context == null) {
            return;
        }
        String here = path + "securityContext";
        add(Boolean.TRUE.equals(context.getPrivileged()), here + ".privileged: true");
        add(Boolean.TRUE.equals(context.getAllowPrivilegeEscalation()), here + ".allowPrivilegeEscalation: true");
        add("Unmasked".equals(context.getProcMount()), here + ".procMount: Unmasked");
        List<String> added = context.getCapabilities() == null
                ? List.of()
                : context.getCapabilities().getAdd();
        added.stream()
                .filter(capability -> !ALLOWED_CAPABILITY.equals(capability))
                .forEach(capability -> found.add(here + ".capabilities.add: " + capability));
        user(here, context.getRunAsUser(), context.getRunAsNonRoot());
        seccomp(here, context.getSeccompProfile());
    }

    private void user(String path, @Nullable Long user, @Nullable Boolean nonRoot) {
        add(user != null && user == 0, path + ".runAsUser: 0");
        add(Boolean.FALSE.equals(nonRoot), path + ".runAsNonRoot: false");
    }

    private void seccomp(String path, @Nullable SeccompProfile profile) {
        add(profile != null && "Unconfined".equals(profile.getType()), path + ".seccompProfile: Unconfined");
    }

    private void add(boolean holds, String privilege) {
        if (holds) {
            found.add(privilege);
        }
    }
}
