package dev.starling.cli.frame;

import java.util.regex.Pattern;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Help.ColorScheme;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Lays out help without splitting addresses, paths and field names, so that they can be copied and searched for.
 * picocli wraps wherever Unicode allows it, also after slashes and quotes. During layout these characters are replaced
 * by placeholders, which {@link #restored} converts back.
 */
public final class HelpLayout extends Help {
    /** The start of Unicode's private use area, whose characters never allow a line break. */
    private static final char PRIVATE = '\ue000';
    /** The placeholder for a comma between field names. It allows a line break, because these lists are long. */
    private static final char HYPHEN = '\u2010';

    private static final Pattern INSIDE = Pattern.compile("[/\"?!|}\\].,:;](?=\\S)");

    public HelpLayout(CommandSpec command, ColorScheme colors) {
        super(command, colors);
    }

    @Override
    public String description(Object... params) {
        String[] lines = commandSpec().usageMessage().description().clone();
        for (int i = 0; i < lines.length; i++) {
            lines[i] = protect(lines[i]);
        }
        return join(ansi(), commandSpec().usageMessage().width(), true, lines, new StringBuilder(), params)
                .toString();
    }

    @Override
    public IOptionRenderer createDefaultOptionRenderer() {
        IOptionRenderer usual = super.createDefaultOptionRenderer();
        return (option, labels, colors) -> protect(usual.render(option, labels, colors));
    }

    @Override
    public IParameterRenderer createDefaultParameterRenderer() {
        IParameterRenderer usual = super.createDefaultParameterRenderer();
        return (parameter, labels, colors) -> protect(usual.render(parameter, labels, colors));
    }

    /** Protects the descriptions, which are in the last column. */
    private Text[][] protect(Text[][] rows) {
        for (Text[] row : rows) {
            row[row.length - 1] = ansi().text(protect(row[row.length - 1].plainString()));
        }
        return rows;
    }

    private static String protect(String text) {
        return INSIDE.matcher(text.replace(",\"", HYPHEN + "\""))
                .replaceAll(
                        found -> String.valueOf((char) (PRIVATE + found.group().charAt(0))));
    }

    /** Replaces the placeholders with the original characters. */
    public static String restored(String help) {
        StringBuilder text = new StringBuilder(help.length());
        for (int i = 0; i < help.length(); i++) {
            char c = help.charAt(i);
            text.append(c == HYPHEN ? ',' : c > PRIVATE && c < PRIVATE + 128 ? (char) (c - PRIVATE) : c);
        }
        return text.toString();
    }
}
