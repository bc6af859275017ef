package io.kvcluster.e2e.testbed;

import java.util.Set;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Injects the run's single target into the scenarios that it can run, and restores it after each of them. */
final class TargetSession implements ParameterResolver, ExecutionCondition, AfterEachCallback {
    private static final Namespace SESSION = Namespace.create(TargetSession.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Target.class;
    }

    @Override
    public Target resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return target(context);
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        Set<Ability> abilities = target(context).abilities();
        String scenario = context.getRequiredTestClass().getSimpleName()
                + context.getTestMethod().map(method -> "#" + method.getName()).orElse("");
        return context.getRoot()
                .getStore(SESSION)
                .computeIfAbsent(
                        Selection.class,
                        _ -> new Selection(
                                abilities,
                                Settings.requiredAbilities(),
                                !Settings.scenariosAreNamed(),
                                System.out::println),
                        Selection.class)
                .omit(scenario, context.getTags())
                .map(ConditionEvaluationResult::disabled)
                .orElse(ConditionEvaluationResult.enabled("the target has its abilities"));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Target target = target(context);
        target.removeFaults();
        if (context.getExecutionException().isPresent()) {
            FailedScenario.saveAndDeleteClusters(
                    target,
                    context.getRequiredTestClass().getSimpleName() + "."
                            + context.getRequiredTestMethod().getName());
        }
        FailedScenario.forgetLogs();
    }

    private static Target target(ExtensionContext context) {
        return context.getRoot().getStore(SESSION).computeIfAbsent(Target.class, _ -> open(context), Target.class);
    }

    private static Target open(ExtensionContext firstScenario) {
        return switch (Settings.target()) {
            case "local" ->
                new LocalTarget(
                        Settings.scenariosAreNamed() && firstScenario.getTags().contains(Ability.NEEDS_KILL_OPERATOR));
            case "kubernetes" -> KubernetesTarget.open();
            case "k3s" -> K3sTarget.start();
            default ->
                throw new IllegalArgumentException(
                        "e2e.target is '" + Settings.target() + "', but must be local, kubernetes or k3s");
        };
    }
}
