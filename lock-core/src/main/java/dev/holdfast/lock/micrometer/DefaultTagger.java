package dev.holdfast.lock.micrometer;

/**
 * Groups as {@link NameTagger#beforeColon()}, with a lower limit for names that have a digit and no colon. Most of those
 * are ids, such as {@code order-42}, and would use up all groups. A few fixed ones, such as {@code s3-sync}, keep their meters.
 */
final class DefaultTagger implements NameTagger {

    private static final NameTagger BEFORE_COLON = NameTagger.beforeColon();
    private static final int MIN_NUMBERED = 20;

    private final NameTagger numbered;

    DefaultTagger(int mostGroups) {
        numbered = new CappedTagger(
                name -> name, Math.max(MIN_NUMBERED, mostGroups / 5), "names with a digit and no colon");
    }

    @Override
    public String tag(String name) {
        boolean likeAnId = name.indexOf(':') < 0 && name.chars().anyMatch(Character::isDigit);
        return (likeAnId ? numbered : BEFORE_COLON).tag(name);
    }
}
