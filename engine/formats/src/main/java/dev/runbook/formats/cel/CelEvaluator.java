package dev.runbook.formats.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.EvaluationGuard.LimitExceededException;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/** Evaluates CEL within the limits of an {@link EvaluationGuard}. */
public final class CelEvaluator {
    /** The maximum argument of {@code lists.range}, which creates all its numbers in a call that cannot be stopped. */
    private static final long MAX_RANGE = 1_000_000;

    private CelEvaluator() {}

    /** Returns the value of an expression. An exceeded limit is an evaluation error. */
    public static Object evaluate(CelRuntime runtime, CelAbstractSyntaxTree tree, Map<String, ?> values)
            throws CelEvaluationException {
        Object result;
        try {
            result = new EvaluationGuard().run(() -> {
                try {
                    return trace(runtime, tree, values);
                } catch (CelEvaluationException e) {
                    return e;
                }
            });
        } catch (LimitExceededException e) {
            throw new CelEvaluationException("the expression " + e.getMessage(), e);
        }
        if (result instanceof CelEvaluationException failure) {
            throw failure;
        }
        return result;
    }

    private static Object trace(CelRuntime runtime, CelAbstractSyntaxTree tree, Map<String, ?> values)
            throws CelEvaluationException {
        var rangeSizes = CelNavigableAst.fromAst(tree)
                .getRoot()
                .allNodes()
                .map(CelNavigableExpr::expr)
                .filter(node -> node.getKind() == CelExpr.ExprKind.Kind.CALL
                        && node.call().function().equals("lists.range"))
                .map(node -> node.call().args().getFirst().id())
                .collect(Collectors.toSet());
        var result = runtime.createProgram(tree).trace(values, (node, value) -> {
            EvaluationGuard.checkpoint();
            if (value instanceof Long size && size > MAX_RANGE && rangeSizes.contains(node.id())) {
                throw new LimitExceededException("lists.range is limited to " + MAX_RANGE + " numbers");
            }
        });
        var _ = checkSize(result);
        return result;
    }

    /** Returns the size of a value as if it were printed, which counts a part once for each reference to it. */
    public static long checkSize(Object value) {
        long size = 1;
        switch (value) {
            case String text -> size += text.length();
            case Map<?, ?> map -> size += checkSize(map.keySet()) + checkSize(map.values());
            case Collection<?> items -> {
                for (var item : items) {
                    size += checkSize(item);
                    EvaluationGuard.checkSize(size);
                }
            }
            default -> {}
        }
        EvaluationGuard.checkSize(size);
        return size;
    }
}
