package dev.holdfast.examples.demo.orders;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** The lines of a text file, plain or gzipped. */
final class TextInput {

    // FastCSV decodes a BOM only while it parses, and CsvRecords needs whole lines.
    // No field can begin with a low surrogate, so nothing counts as quoted, and joining the fields restores the line.
    private static final String SEPARATOR = "\uDC00";
    private static final char QUOTE = '\uDC01';

    private TextInput() {}

    /**
     * Opens it. The stream throws FastCSV's unchecked exceptions.
     *
     * @param encoding applies unless the text begins with a BOM
     * @throws IOException if it is no text; the message begins with the source
     */
    static Stream<String> lines(String source, InputStream in, Charset encoding) throws IOException {
        InputStream text = new BufferedInputStream(in);
        if (begins(first(text), 0x1F, 0x8B)) text = new BufferedInputStream(new GZIPInputStream(text));
        int[] first = first(text);
        if (begins(first, 'P', 'K', 3, 4) || begins(first, 0xD0, 0xCF, 0x11, 0xE0))
            throw new IOException(source + " is a workbook or an archive: save it as CSV, in Excel as \"CSV UTF-8\"");
        return CsvReader.builder()
                .detectBomHeader(true)
                .fieldSeparator(SEPARATOR)
                .quoteCharacter(QUOTE)
                .skipEmptyLines(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .ofCsvRecord(text, encoding)
                .stream()
                .map(line -> String.join(SEPARATOR, line.getFields()));
    }

    /** Four bytes, which are read again afterwards; -1 beyond the end. */
    private static int[] first(InputStream in) throws IOException {
        in.mark(4);
        int[] first = {in.read(), in.read(), in.read(), in.read()};
        in.reset();
        return first;
    }

    private static boolean begins(int[] first, int... with) {
        for (int i = 0; i < with.length; i++) if (first[i] != with[i]) return false;
        return true;
    }
}
