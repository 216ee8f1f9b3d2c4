package dev.holdfast.spring.web;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.common.LiteralExpression;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/** The template of {@link dev.holdfast.spring.Idempotent#scope()}. */
final class KeyScope {

    private static final Set<String> VARIABLES = Set.of("#headers", "#attributes", "#this");

    private final List<Expression> parts;
    private final BeanFactory beans;

    /**
     * Parses a template.
     *
     * @throws IllegalArgumentException if it is malformed, or would be the same for all requests by mistake
     */
    KeyScope(String text, BeanFactory beans) {
        this.beans = beans;
        try {
            Expression whole = new SpelExpressionParser().parseExpression(text, new TemplateParserContext());
            parts = whole instanceof CompositeStringExpression all ? List.of(all.getExpressions()) : List.of(whole);
        } catch (ParseException e) {
            throw new IllegalArgumentException("the scope '" + text + "' is malformed: " + e.getMessage(), e);
        }
        if (!text.isEmpty() && parts.stream().allMatch(LiteralExpression.class::isInstance))
            throw new IllegalArgumentException(
                    "the scope '" + text + "' is the same for all requests: write an expression as #{...}");
        for (Expression part : parts) if (part instanceof SpelExpression spel) checkVariables(spel.getAST());
    }

    private static void checkVariables(SpelNode node) {
        if (node instanceof VariableReference && !VARIABLES.contains(node.toStringAST()))
            throw new IllegalArgumentException("the scope names " + node.toStringAST()
                    + ", but can only use #headers, #attributes and beans: it is evaluated before the arguments");
        for (int i = 0; i < node.getChildCount(); i++) checkVariables(node.getChild(i));
    }

    /** Null if an expression is null or blank: all such requests would share one scope. */
    @Nullable
    String evaluate(Terms.Request request) {
        StandardEvaluationContext context = new StandardEvaluationContext();
        context.setBeanResolver(new BeanFactoryResolver(beans));
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        request.headers().forEach((name, values) -> values.forEach(value -> headers.putIfAbsent(name, value)));
        context.setVariable("headers", headers);
        context.setVariable("attributes", request.attributes());
        List<String> values = new ArrayList<>();
        for (Expression part : parts) {
            if (part instanceof LiteralExpression) continue;
            // Conversion refuses an object without a text of its own, which would be a new scope for each retry.
            String value = part.getValue(context, String.class);
            if (value == null || value.isBlank()) return null;
            values.add(value);
        }
        return Fingerprint.ofAll(values);
    }
}
