package dev.holdfast.redis;

import java.nio.charset.StandardCharsets;

/**
 * Computes cluster slots. A Redis Cluster divides its keys among 16 384 slots. All keys that {@link Keys#of} makes
 * for one name are in one slot.
 *
 * @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/">Redis cluster
 *     specification</a>
 */
public final class Slots {

    /** The number of slots, which are numbered from 0. */
    public static final int COUNT = 16_384;

    /** The polynomial of CRC-16/XMODEM, as specified. */
    private static final int POLYNOMIAL = 0x1021;

    private static final int[] TABLE = table();

    private Slots() {}

    /**
     * {@return the slot of a key: the CRC-16 of its hash tag, which is the text within the first braces, or of the
     * whole key if it has no such text}
     *
     * @param key any key
     */
    public static int of(String key) {
        int crc = 0;
        for (byte each : hashedPart(key).getBytes(StandardCharsets.UTF_8))
            crc = (crc << 8 ^ TABLE[(crc >> 8 ^ each) & 0xff]) & 0xffff;
        return crc % COUNT;
    }

    private static String hashedPart(String key) {
        int open = key.indexOf('{');
        int close = open < 0 ? -1 : key.indexOf('}', open + 1);
        return close > open + 1 ? key.substring(open + 1, close) : key;
    }

    private static int[] table() {
        int[] table = new int[256];
        for (int i = 0; i < table.length; i++) {
            int crc = i << 8;
            for (int bit = 0; bit < 8; bit++) crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ POLYNOMIAL;
            table[i] = crc & 0xffff;
        }
        return table;
    }
}
