package dev.starling.arch;

import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ConstantCaseLabelTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Finds code that examines a human-readable message, searches for a phrase, or compares a failure code with a literal. Types are not
 * resolved, so a message is recognized by the name of its accessor or variable, and followed through local variables.
 */
final class TextDecisions extends TreeScanner<Void, Void> {
    private static final Pattern MESSAGE = Pattern.compile(
            "message|reason|why|problem|detail|description|error|failure|advice|warning|explain|[a-z]\\w*(Message|Reason|Problem)");
    private static final Pattern PHRASE = Pattern.compile("[a-z]{2}[:,]? [a-z]{2}");
    private static final Pattern CONSTANT = Pattern.compile("[A-Z][A-Z0-9_]+");
    private static final Set<String> SEARCHES =
            Set.of("contains", "startsWith", "endsWith", "matches", "regionMatches", "indexOf", "lastIndexOf");
    private static final Set<String> COMPARISONS = Set.of("equals", "equalsIgnoreCase", "contentEquals");
    private static final Set<String> CONVERSIONS =
            Set.of("toLowerCase", "toUpperCase", "strip", "trim", "substring", "toString", "orElse", "orElseThrow");
    private static final Set<String> WRAPPERS = Set.of("valueOf", "requireNonNull", "requireNonNullElse");

    private final Consumer<Tree> found;
    private final Set<String> messageVariables = new HashSet<>();

    TextDecisions(Consumer<Tree> found) {
        this.found = found;
    }

    @Override
    public Void visitMethod(MethodTree tree, Void nothing) {
        messageVariables.clear();
        return super.visitMethod(tree, nothing);
    }

    @Override
    public Void visitVariable(VariableTree tree, Void nothing) {
        if (tree.getInitializer() != null && isMessage(tree.getInitializer())) {
            messageVariables.add(tree.getName().toString());
        }
        return super.visitVariable(tree, nothing);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void nothing) {
        List<? extends ExpressionTree> arguments = call.getArguments();
        if (call.getMethodSelect() instanceof MemberSelectTree method && !arguments.isEmpty()) {
            boolean isStatic = name(method.getExpression()).equals("Objects");
            if (decides(name(method), isStatic ? arguments.getLast() : method.getExpression(), arguments.getFirst())) {
                found.accept(call);
            }
        }
        return super.visitMethodInvocation(call, nothing);
    }

    @Override
    public Void visitMemberReference(MemberReferenceTree tree, Void nothing) {
        if (SEARCHES.contains(tree.getName().toString()) && isMessage(tree.getQualifierExpression())) {
            found.accept(tree);
        }
        return super.visitMemberReference(tree, nothing);
    }

    @Override
    public Void visitSwitch(SwitchTree tree, Void nothing) {
        checkCases(tree.getExpression(), tree.getCases());
        return super.visitSwitch(tree, nothing);
    }

    @Override
    public Void visitSwitchExpression(SwitchExpressionTree tree, Void nothing) {
        checkCases(tree.getExpression(), tree.getCases());
        return super.visitSwitchExpression(tree, nothing);
    }

    private void checkCases(ExpressionTree subject, List<? extends CaseTree> cases) {
        if (cases.stream()
                .flatMap(one -> one.getLabels().stream())
                .anyMatch(label -> label instanceof ConstantCaseLabelTree constant
                        && isString(constant.getConstantExpression())
                        && compares(subject, constant.getConstantExpression()))) {
            found.accept(subject);
        }
    }

    private boolean decides(String method, ExpressionTree receiver, ExpressionTree argument) {
        if (SEARCHES.contains(method)) {
            return isMessage(receiver) || compares(receiver, argument);
        }
        if (COMPARISONS.contains(method)) {
            return compares(receiver, argument) || compares(argument, receiver);
        }
        return method.equals("matcher") ? isMessage(argument) : method.equals("replaceFirst") && isMessage(receiver);
    }

    /** Two messages may be compared with each other, so that a log does not repeat itself. */
    private boolean compares(ExpressionTree subject, ExpressionTree value) {
        if (!isString(value)) {
            return CONSTANT.matcher(name(value)).matches() && isMessage(subject);
        }
        return isMessage(subject)
                || name(subject).equals("code")
                || PHRASE.matcher(value.toString()).find()
                || (name(subject).equals("name") && value.toString().matches("\"(real|simulated)\""));
    }

    private boolean isMessage(ExpressionTree tree) {
        if (tree instanceof ParenthesizedTree parentheses) {
            return isMessage(parentheses.getExpression());
        }
        if (tree instanceof MethodInvocationTree call) {
            if (CONVERSIONS.contains(name(call)) && call.getMethodSelect() instanceof MemberSelectTree method) {
                return isMessage(method.getExpression());
            }
            if (WRAPPERS.contains(name(call)) && !call.getArguments().isEmpty()) {
                return isMessage(call.getArguments().getFirst());
            }
        }
        return MESSAGE.matcher(name(tree)).matches()
                || (tree instanceof IdentifierTree && messageVariables.contains(name(tree)));
    }

    private static boolean isString(ExpressionTree tree) {
        return tree instanceof LiteralTree literal && literal.getValue() instanceof String;
    }

    private static String name(ExpressionTree tree) {
        return switch (tree) {
            case IdentifierTree identifier -> identifier.getName().toString();
            case MemberSelectTree member -> member.getIdentifier().toString();
            case MethodInvocationTree call -> name(call.getMethodSelect());
            case ParenthesizedTree parentheses -> name(parentheses.getExpression());
            default -> "";
        };
    }
}
