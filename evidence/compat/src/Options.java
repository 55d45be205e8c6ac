import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Prints what the command line on the class path accepts, by its picocli model: a line for each thing that a script may rely on. */
public final class Options {
    /** Who takes so many values takes any number. */
    private static final int MANY = 3;

    public static void main(String[] arguments) throws ReflectiveOperationException {
        Method tree = Arrays.stream(Class.forName("dev.starling.cli.CommandModel").getDeclaredMethods())
                .filter(method -> method.getName().equals("tree"))
                .findFirst()
                .orElseThrow();
        Constructor<?> shell = tree.getParameterTypes()[0].getDeclaredConstructors()[0];
        tree.setAccessible(true);
        shell.setAccessible(true);
        OutputStream nowhere = OutputStream.nullOutputStream();
        Object quiet = shell.newInstance(InputStream.nullInputStream(), nowhere, nowhere, Map.of(), false, false, null);
        ((CommandLine) tree.invoke(null, quiet)).getSubcommands().forEach((name, line) -> print(name, line.getCommandSpec()));
    }

    private static void print(String command, CommandSpec model) {
        System.out.println(command);
        model.options().forEach(option -> Arrays.stream(option.names()).forEach(name -> print(command + " " + name, option)));
        for (long most = model.options().stream().filter(ArgSpec::required).count(); most <= MANY; most++) {
            System.out.println(command + " requires at most " + most + " options");
        }
    }

    private static void print(String name, ArgSpec option) {
        for (int values = option.arity().min(); values <= Math.min(option.arity().max(), MANY); values++) {
            System.out.println(name + " takes " + values + " values");
        }
        if (!option.required()) {
            System.out.println(name + " may be left out");
        }
        if (option.isMultiValue()) {
            System.out.println(name + " may be repeated");
        }
    }
}
