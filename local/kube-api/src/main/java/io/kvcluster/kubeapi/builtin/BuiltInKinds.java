package io.kvcluster.kubeapi.builtin;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.NameFormat;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.table.Column;
import java.util.List;

/**
 * The built-in kinds that the operator, the controllers and common kubectl commands use. Each entry fully describes its
 * kind, so adding a kind requires no other change.
 */
public final class BuiltInKinds {
    private static final KindTable TABLE = new KindTable();

    public static final ResourceKind NAMESPACE = TABLE.cluster("", "v1", Namespace.class, "namespaces")
            .shortNames("ns")
            .status()
            .names(NameFormat.LABEL)
            .selectable("status.phase")
            .columns(Column.NAME, Column.field("Status", "status", "phase"), Column.AGE)
            .strategy(new NamespaceStrategy())
            .list("NamespaceStatus.conditions", "type")
            .add();

    public static final ResourceKind NODE = TABLE.cluster("", "v1", Node.class, "nodes")
            .shortNames("no")
            .status()
            .selectable("spec.unschedulable")
            .columns(Columns.nodes())
            .list("NodeStatus.conditions", "type")
            .list("NodeStatus.addresses", "type")
            .add();

    public static final ResourceKind POD = TABLE.namespaced("", "v1", Pod.class, "pods")
            .shortNames("po")
            .category("all")
            .status()
            .selectable(
                    "spec.nodeName",
                    "spec.restartPolicy",
                    "spec.schedulerName",
                    "spec.serviceAccountName",
                    "status.phase",
                    "status.podIP",
                    "status.nominatedNodeName")
            .columns(PodColumns.all())
            .strategy(new PodStrategy())
            .list("PodStatus.conditions", "type")
            .list("PodStatus.podIPs", "ip")
            .list("PodStatus.hostIPs", "ip")
            .add();

    public static final ResourceKind SERVICE = TABLE.namespaced("", "v1", Service.class, "services")
            .shortNames("svc")
            .category("all")
            .status()
            .names(NameFormat.DNS_LABEL)
            .columns(Columns.services())
            .strategy(new ServiceStrategy())
            .list("ServiceSpec.ports", "port", "protocol")
            .list("ServiceStatus.conditions", "type")
            .atomic("ServiceSpec.selector")
            .defaultValue("ServiceSpec.type", "\"ClusterIP\"")
            .defaultValue("ServiceSpec.sessionAffinity", "\"None\"")
            .defaultValue("ServiceSpec.internalTrafficPolicy", "\"Cluster\"")
            .defaultValue("ServicePort.protocol", "\"TCP\"")
            .add();

    public static final ResourceKind ENDPOINTS = TABLE.namespaced("", "v1", Endpoints.class, "endpoints")
            .shortNames("ep")
            .columns(Column.NAME, Column.text("Endpoints", Columns::endpoints), Column.AGE)
            .defaultValue("EndpointPort.protocol", "\"TCP\"")
            .add();

    public static final ResourceKind ENDPOINT_SLICE = TABLE.namespaced(
                    "discovery.k8s.io", "v1", EndpointSlice.class, "endpointslices")
            .generation()
            .columns(Columns.slices())
            .add();

    public static final ResourceKind CONFIG_MAP = TABLE.namespaced("", "v1", ConfigMap.class, "configmaps")
            .shortNames("cm")
            .columns(Column.NAME, Column.text("Data", Columns::entries), Column.AGE)
            .add();

    public static final ResourceKind SECRET = TABLE.namespaced("", "v1", Secret.class, "secrets")
            .selectable("type")
            .columns(Column.NAME, Column.field("Type", "type"), Column.text("Data", Columns::entries), Column.AGE)
            .strategy(new SecretStrategy())
            .defaultValue("Secret.type", "\"Opaque\"")
            .add();

    public static final ResourceKind SERVICE_ACCOUNT = TABLE.namespaced(
                    "", "v1", ServiceAccount.class, "serviceaccounts")
            .shortNames("sa")
            .columns(
                    Column.NAME,
                    Column.text("Secrets", account -> account.path("secrets").size()),
                    Column.AGE)
            .list("ServiceAccount.secrets", "name")
            .add();

    public static final ResourceKind PERSISTENT_VOLUME_CLAIM = TABLE.namespaced(
                    "", "v1", PersistentVolumeClaim.class, "persistentvolumeclaims")
            .shortNames("pvc")
            .status()
            .columns(Columns.claims())
            .strategy(new PvcStrategy())
            .list("PersistentVolumeClaimStatus.conditions", "type")
            .defaultValue("PersistentVolumeClaimSpec.volumeMode", "\"Filesystem\"")
            .add();

    public static final ResourceKind PERSISTENT_VOLUME = TABLE.cluster(
                    "", "v1", PersistentVolume.class, "persistentvolumes")
            .shortNames("pv")
            .status()
            .columns(Columns.volumes())
            .atomic("PersistentVolumeSpec.claimRef")
            .defaultValue("PersistentVolumeSpec.volumeMode", "\"Filesystem\"")
            .defaultValue("PersistentVolumeSpec.persistentVolumeReclaimPolicy", "\"Retain\"")
            .add();

    public static final ResourceKind EVENT = TABLE.namespaced("", "v1", Event.class, "events")
            .shortNames("ev")
            .selectable(
                    "involvedObject.kind",
                    "involvedObject.namespace",
                    "involvedObject.name",
                    "involvedObject.uid",
                    "involvedObject.apiVersion",
                    "involvedObject.resourceVersion",
                    "involvedObject.fieldPath",
                    "reason",
                    "reportingComponent",
                    "source",
                    "type")
            .columns(Columns.events())
            .add();

    public static final ResourceKind RESOURCE_QUOTA = TABLE.namespaced("", "v1", ResourceQuota.class, "resourcequotas")
            .shortNames("quota")
            .status()
            .strategy(new QuotaStrategy())
            .add();

    public static final ResourceKind STATEFUL_SET = TABLE.namespaced("apps", "v1", StatefulSet.class, "statefulsets")
            .shortNames("sts")
            .category("all")
            .status()
            .scale("spec.replicas", "status.replicas")
            .generation()
            .columns(Columns.statefulSets())
            .strategy(new StatefulSetStrategy())
            .list("StatefulSetStatus.conditions", "type")
            .defaultValue("StatefulSetSpec.replicas", "1")
            .defaultValue("StatefulSetSpec.podManagementPolicy", "\"OrderedReady\"")
            .defaultValue("StatefulSetSpec.revisionHistoryLimit", "10")
            .defaultValue("StatefulSetSpec.updateStrategy", "{}")
            .defaultValue("StatefulSetUpdateStrategy.type", "\"RollingUpdate\"")
            .defaultValue(
                    "StatefulSetSpec.persistentVolumeClaimRetentionPolicy",
                    "{\"whenDeleted\":\"Retain\",\"whenScaled\":\"Retain\"}")
            .add();

    public static final ResourceKind CONTROLLER_REVISION = TABLE.namespaced(
                    "apps", "v1", ControllerRevision.class, "controllerrevisions")
            .add();

    public static final ResourceKind LEASE = TABLE.namespaced("coordination.k8s.io", "v1", Lease.class, "leases")
            .columns(Column.NAME, Column.field("Holder", "spec", "holderIdentity"), Column.AGE)
            .add();

    public static final ResourceKind CUSTOM_RESOURCE_DEFINITION = TABLE.cluster(
                    "apiextensions.k8s.io", "v1", CustomResourceDefinition.class, "customresourcedefinitions")
            .shortNames("crd", "crds")
            .category("api-extensions")
            .status()
            .generation()
            .columns(Column.NAME, Column.field("Created At", "metadata", "creationTimestamp"))
            .strategy(new CrdStrategy())
            .list("CustomResourceDefinitionStatus.conditions", "type")
            .add();

    public static final ResourceKind MUTATING_WEBHOOK_CONFIGURATION = TABLE.cluster(
                    "admissionregistration.k8s.io",
                    "v1",
                    MutatingWebhookConfiguration.class,
                    "mutatingwebhookconfigurations")
            .category("api-extensions")
            .generation()
            .strategy(new WebhookStrategy())
            .add();

    public static final ResourceKind POD_DISRUPTION_BUDGET = TABLE.namespaced(
                    "policy", "v1", PodDisruptionBudget.class, "poddisruptionbudgets")
            .shortNames("pdb")
            .status()
            .generation()
            .columns(Columns.budgets())
            .list("PodDisruptionBudgetStatus.conditions", "type")
            .add();

    public static final ResourceKind NETWORK_POLICY = TABLE.namespaced(
                    "networking.k8s.io", "v1", NetworkPolicy.class, "networkpolicies")
            .shortNames("netpol")
            .generation()
            .columns(
                    Column.NAME,
                    Column.text(
                            "Pod-Selector",
                            policy -> Columns.selector(Json.at(policy, "spec", "podSelector", "matchLabels"))),
                    Column.AGE)
            .defaultValue("NetworkPolicyPort.protocol", "\"TCP\"")
            .add();

    public static final ResourceKind ROLE = TABLE.namespaced("rbac.authorization.k8s.io", "v1", Role.class, "roles")
            .names(NameFormat.PATH_SEGMENT)
            .add();

    public static final ResourceKind ROLE_BINDING = TABLE.namespaced(
                    "rbac.authorization.k8s.io", "v1", RoleBinding.class, "rolebindings")
            .names(NameFormat.PATH_SEGMENT)
            .add();

    public static final ResourceKind CLUSTER_ROLE = TABLE.cluster(
                    "rbac.authorization.k8s.io", "v1", ClusterRole.class, "clusterroles")
            .names(NameFormat.PATH_SEGMENT)
            .add();

    public static final ResourceKind CLUSTER_ROLE_BINDING = TABLE.cluster(
                    "rbac.authorization.k8s.io", "v1", ClusterRoleBinding.class, "clusterrolebindings")
            .names(NameFormat.PATH_SEGMENT)
            .add();

    public static final ResourceKind STORAGE_CLASS = TABLE.cluster(
                    "storage.k8s.io", "v1", StorageClass.class, "storageclasses")
            .shortNames("sc")
            .defaultValue("StorageClass.reclaimPolicy", "\"Delete\"")
            .defaultValue("StorageClass.volumeBindingMode", "\"Immediate\"")
            .add();

    private BuiltInKinds() {}

    /** Returns all built-in kinds in discovery order. */
    public static List<ResourceKind> all() {
        return TABLE.kinds();
    }
}
