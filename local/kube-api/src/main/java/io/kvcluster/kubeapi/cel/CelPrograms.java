package io.kvcluster.kubeapi.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Compiles expressions over {@code self} and {@code oldSelf} and caches them by source text. Typing is dynamic, so an
 * expression that kube-apiserver rejects with a type error is accepted here and fails during evaluation. Thread-safe.
 */
final class CelPrograms {
    private static final CelOptions OPTIONS = CelOptions.current()
            .enableHeterogeneousNumericComparisons(true)
            .evaluateCanonicalTypesToNativeValues(true)
            .comprehensionMaxIterations(100_000)
            .build();
    private static final Pattern TEXT = Pattern.compile("\"(\\\\.|[^\"\\\\])*\"|'(\\\\.|[^'\\\\])*'");
    private static final Pattern OLD_SELF = Pattern.compile("\\boldSelf\\b");

    private static final KubernetesFunctions FUNCTIONS = new KubernetesFunctions();
    private static final CelRuntime RUNTIME = CelRuntimeFactory.standardCelRuntimeBuilder()
            .setOptions(OPTIONS)
            .addFunctionBindings(FUNCTIONS.bindings())
            .addLibraries(CelExtensions.strings(), CelExtensions.sets(OPTIONS), CelExtensions.optional())
            .build();
    private static final CelCompiler CONDITIONS = compiler(SimpleType.BOOL);
    private static final CelCompiler TEXTS = compiler(SimpleType.STRING);

    private static final Map<String, CelRuntime.Program> CACHE = new ConcurrentHashMap<>();

    private CelPrograms() {}

    private static CelCompiler compiler(CelType result) {
        return CelCompilerFactory.standardCelCompilerBuilder()
                .setOptions(OPTIONS)
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                .addLibraries(CelExtensions.strings(), CelExtensions.sets(OPTIONS), CelExtensions.optional())
                .addFunctionDeclarations(FUNCTIONS.declarations())
                .addVar("self", SimpleType.DYN)
                .addVar("oldSelf", SimpleType.DYN)
                .setResultType(result)
                .build();
    }

    static boolean refersToOldSelf(String expression) {
        return OLD_SELF.matcher(TEXT.matcher(expression).replaceAll("''")).find();
    }

    /** @throws CelValidationException if the text is not a valid boolean expression */
    static void checkCondition(String expression) throws CelValidationException {
        CONDITIONS.compile(expression).getAst();
    }

    static boolean evaluateCondition(String expression, Map<String, ?> variables) throws CelFailure {
        return Boolean.TRUE.equals(evaluate("c:", CONDITIONS, expression, variables));
    }

    static String evaluateString(String expression, Map<String, ?> variables) throws CelFailure {
        return String.valueOf(evaluate("t:", TEXTS, expression, variables));
    }

    private static Object evaluate(String prefix, CelCompiler compiler, String expression, Map<String, ?> variables)
            throws CelFailure {
        try {
            CelRuntime.Program program = CACHE.get(prefix + expression);
            if (program == null) {
                CelAbstractSyntaxTree ast = compiler.compile(expression).getAst();
                program = RUNTIME.createProgram(ast);
                CACHE.put(prefix + expression, program);
            }
            return program.eval(variables);
        } catch (CelValidationException | CelEvaluationException | RuntimeException e) {
            throw new CelFailure(String.valueOf(e.getMessage()));
        }
    }

    /** An expression failed to compile or evaluate. */
    static final class CelFailure extends Exception {
        private static final long serialVersionUID = 1L;

        CelFailure(String message) {
            super(message);
        }
    }
}
