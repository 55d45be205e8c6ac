import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Prints what the command line on the class path accepts, from its picocli model, in the format of lib/listing.sh. */
public final class Options {
    /** Counts are listed up to this number, which stands for any larger one. */
    private static final int MANY = 3;

    private Options() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
        Method tree = Arrays.stream(Class.forName("dev.starling.cli.CommandModel").getDeclaredMethods())
                .filter(method -> method.getName().equals("tree"))
                .findFirst()
                .orElseThrow();
        OutputStream discard = OutputStream.nullOutputStream();
        Object[] parts = {InputStream.nullInputStream(), discard, discard, Map.of(), false, false, null};
        Constructor<?> shell = Arrays.stream(tree.getParameterTypes()[0].getDeclaredConstructors())
                .filter(constructor -> constructor.getParameterCount() == parts.length)
                .findFirst()
                .orElseThrow();
        tree.setAccessible(true);
        shell.setAccessible(true);
        Object quiet = shell.newInstance(parts);
        print("starling", ((CommandLine) tree.invoke(null, quiet)).getCommandSpec());
    }

    private static void print(String command, CommandSpec model) {
        List<String> facts = new ArrayList<>(List.of("command"));
        for (long most = model.options().stream().filter(ArgSpec::required).count(); most <= MANY; most++) {
            facts.add("required-options<=" + most);
        }
        int fewestArguments = model.positionalParameters().stream().mapToInt(one -> one.arity().min()).sum();
        long mostArguments = model.positionalParameters().stream()
                .mapToLong(one -> one.isMultiValue() ? MANY : one.arity().max())
                .sum();
        for (int count = fewestArguments; count <= Math.min(mostArguments, MANY); count++) {
            facts.add("arguments=" + count);
        }
        print(command, facts);
        for (OptionSpec option : model.options()) {
            Arrays.stream(option.names()).forEach(name -> print(command + " " + name, facts(option)));
        }
        model.subcommands().forEach((name, line) -> print(command + " " + name, line.getCommandSpec()));
    }

    private static List<String> facts(OptionSpec option) {
        List<String> facts = new ArrayList<>();
        for (int count = option.arity().min(); count <= Math.min(option.arity().max(), MANY); count++) {
            facts.add("values=" + count);
        }
        if (!option.required()) {
            facts.add("optional");
        }
        if (option.isMultiValue()) {
            facts.add("repeatable");
        }
        if (option.completionCandidates() != null) {
            option.completionCandidates().forEach(value -> facts.add("accepts=" + value.toLowerCase(Locale.ROOT)));
        }
        return facts;
    }

    private static void print(String subject, List<String> facts) {
        facts.forEach(fact -> System.out.println(subject + ": " + fact));
    }
}
