package io.kvcluster.crd;

import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import io.kvcluster.ring.DurationText;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Turns {@link TextFormat} and {@link DurationRange} into CEL rules whose messages name the field and its value. */
final class FormatRules {
    /** The cost estimate of a rule needs a maximum length. */
    private static final long MAX_DURATION_LENGTH = 32;

    private FormatRules() {}

    /** Adds the rules of a record and of the records that it contains. */
    static void add(String path, Class<?> type, JSONSchemaProps object) {
        for (RecordComponent component : type.getRecordComponents()) {
            String field = path + "." + component.getName();
            JSONSchemaProps schema =
                    Objects.requireNonNull(object.getProperties().get(component.getName()), field);
            Type element = component.getGenericType();
            if (schema.getItems() != null && element instanceof ParameterizedType list) {
                field += "[]";
                schema = schema.getItems().getSchema();
                element = list.getActualTypeArguments()[0];
            }
            if (component.isAnnotationPresent(TextFormat.class)) {
                addFormat(field, schema, component.getAnnotation(TextFormat.class));
            } else if (component.isAnnotationPresent(DurationRange.class)) {
                addDuration(field, schema, component.getAnnotation(DurationRange.class));
            } else if (element instanceof Class<?> nested && nested.isRecord()) {
                add(field, nested, schema);
            }
        }
        if (type == Healing.class) {
            addOrder(path, object, "downAfter", "replaceAfter");
        }
    }

    private static void addFormat(String field, JSONSchemaProps schema, TextFormat format) {
        String matches = "self.matches(r'" + format.regex() + "')";
        if (Boolean.TRUE.equals(schema.getXKubernetesIntOrString())) {
            addRule(schema, "type(self) == int || " + matches, field, "string(self)", format.mustBe());
        } else {
            addRule(schema, matches, field, "self", format.mustBe());
        }
    }

    private static void addDuration(String field, JSONSchemaProps schema, DurationRange range) {
        schema.setMinLength(2L);
        schema.setMaxLength(MAX_DURATION_LENGTH);
        addRule(schema, isDuration("self"), field, "self", DurationText.FORM);
        String inRange = "!%s || [%s].all(millis, millis >= %s && millis <= %s)"
                .formatted(
                        isDuration("self"),
                        millis("self"),
                        DurationText.parse(range.min()).orElseThrow().toMillis(),
                        DurationText.parse(range.max()).orElseThrow().toMillis());
        addRule(schema, inRange, field, "self", "from " + range.min() + " to " + range.max());
    }

    private static void addOrder(String path, JSONSchemaProps object, String shorter, String longer) {
        String low = "self." + shorter;
        String high = "self." + longer;
        String ordered =
                "!%s || !%s || %s <= %s".formatted(isDuration(low), isDuration(high), millis(low), millis(high));
        ValidationRule rule = addRule(object, ordered, path + "." + longer, high, "at least " + path + "." + shorter);
        rule.setMessageExpression(rule.getMessageExpression() + " + ', ' + " + low);
    }

    private static String isDuration(String value) {
        return value + ".matches('" + DurationText.SYNTAX.pattern() + "')";
    }

    /** CEL's own duration() has no days. The unit ms is renamed to x, so that it is not mistaken for m. */
    private static String millis(String value) {
        return DurationText.UNITS.stream()
                .map(unit -> "double('0' + %1$s.replace('ms', 'x').find('[0-9.]+%2$s').find('[0-9.]+')) * %3$s.0"
                        .formatted(value, unit.symbol().replace("ms", "x"), unit.millis()))
                .collect(Collectors.joining(" + ", "int(", " + 0.5)"));
    }

    private static ValidationRule addRule(
            JSONSchemaProps schema, String condition, String field, String value, String mustBe) {
        ValidationRule rule = new ValidationRule();
        rule.setRule(condition);
        rule.setReason("FieldValueInvalid");
        rule.setMessage(field + " must be " + mustBe);
        rule.setMessageExpression("'" + field + " is ' + " + value + " + ' but must be " + mustBe + "'");
        List<ValidationRule> rules =
                new ArrayList<>(Objects.requireNonNullElse(schema.getXKubernetesValidations(), List.of()));
        rules.add(rule);
        schema.setXKubernetesValidations(rules);
        return rule;
    }
}
