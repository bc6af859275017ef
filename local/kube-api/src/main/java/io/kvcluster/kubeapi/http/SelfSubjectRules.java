package io.kvcluster.kubeapi.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Builds the response to a SelfSubjectRulesReview, which grants every caller all permissions. */
final class SelfSubjectRules {
    static final List<String> PATH = List.of("apis", "authorization.k8s.io", "v1", "selfsubjectrulesreviews");

    private SelfSubjectRules() {}

    static ObjectNode of(ObjectNode review) {
        ObjectNode answer = review.deepCopy();
        ObjectNode status = answer.putObject("status");
        ObjectNode rule = status.putArray("resourceRules").addObject();
        for (String field : List.of("verbs", "apiGroups", "resources")) {
            rule.putArray(field).add("*");
        }
        ObjectNode paths = status.putArray("nonResourceRules").addObject();
        for (String field : List.of("verbs", "nonResourceURLs")) {
            paths.putArray(field).add("*");
        }
        status.put("incomplete", false);
        return answer;
    }
}
