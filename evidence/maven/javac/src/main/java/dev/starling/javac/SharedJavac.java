package dev.starling.javac;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.codehaus.plexus.compiler.CompilerConfiguration;
import org.codehaus.plexus.compiler.CompilerException;
import org.codehaus.plexus.compiler.CompilerMessage;
import org.codehaus.plexus.compiler.CompilerResult;
import org.codehaus.plexus.compiler.javac.JavacCompiler;

/** Passes the arguments that Maven would give to a new javac process to a {@link CompilerProcess} instead. */
public final class SharedJavac extends JavacCompiler {
    private final Map<String, CompilerProcess> processesByJava = new HashMap<>();

    @Override
    protected CompilerResult compileOutOfProcess(CompilerConfiguration configuration, String java, String[] arguments)
            throws CompilerException {
        CompilerServer.Response response;
        try {
            response = process(java).compile(arguments);
        } catch (IOException e) {
            throw new CompilerException(
                    "The compiler process " + java + " failed. To build without it, add -P '!shared-javac'.", e);
        }
        CompilerMessage.Kind kind = response.succeeded() ? CompilerMessage.Kind.NOTE : CompilerMessage.Kind.ERROR;
        return new CompilerResult(
                response.succeeded(),
                response.output().isEmpty() ? List.of() : List.of(new CompilerMessage(response.output(), kind)));
    }

    private synchronized CompilerProcess process(String java) throws IOException {
        CompilerProcess process = processesByJava.get(java);
        if (process == null) {
            process = CompilerProcess.start(java);
            processesByJava.put(java, process);
        }
        return process;
    }
}
