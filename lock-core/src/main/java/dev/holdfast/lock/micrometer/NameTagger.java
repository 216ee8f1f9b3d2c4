package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.spi.Check;

/**
 * Determines the group of a name, which becomes the value of a meter's tag: {@code orders} for {@code orders:42}. There
 * may be many names, but should be few groups, because a registry keeps the meters of each for ever. Called when a name
 * is first used, and again from time to time. Must be safe for use by many threads.
 */
@FunctionalInterface
public interface NameTagger {

    /** The group of all names that have no group of their own. */
    String OTHER = "other";

    /**
     * {@return the group of this name}
     *
     * @param name the name of a lock or a counter
     */
    String tag(String name);

    /**
     * Groups names by the part before the first colon; a name without a colon is its own group.
     *
     * @return a grouping that, unlike that of {@link MeterOptions#defaults()}, skips no prefix and has no limits
     */
    static NameTagger beforeColon() {
        return name -> {
            int colon = name.indexOf(':');
            return colon < 0 ? name : name.substring(0, colon);
        };
    }

    /**
     * Limits the number of groups: the first ones that this tagger returns are kept, and all names of later ones get
     * {@value #OTHER}. So do names for which this tagger throws or returns null or a blank text. Reaching the limit is
     * logged once.
     *
     * @param most from 1 to 1 000 000, not counting {@value #OTHER}
     * @return a tagger with a limited number of results
     */
    default NameTagger capped(int most) {
        return new CappedTagger(this, Check.range("most", most, 1, 1_000_000), "groups of names");
    }
}
