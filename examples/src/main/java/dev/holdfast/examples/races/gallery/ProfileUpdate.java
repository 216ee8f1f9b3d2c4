package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.version.VersionedValue;

/**
 * A customer's profile, kept as one value in Redis. Both versions read it and write it back, in two round trips. The
 * shop changes the address, the call centre the phone number.
 */
@Card(
        name = "profile-update",
        title = "a profile that is updated from two places",
        trouble =
                "The later writer saves the whole profile, with outdated text in the fields that the other one changed.",
        cure = "Optimistic locking: a write is a compare-and-set on the version, and is retried on a conflict.")
final class ProfileUpdate implements Race {

    /** Only the number of changes of each field matters here, not its text. */
    record Profile(long addresses, long phones) {

        static final Profile EMPTY = new Profile(0, 0);

        static final Codec<Profile> CODEC = Codec.of(
                profile -> profile.addresses + " " + profile.phones,
                text -> new Profile(Long.parseLong(text.split(" ")[0]), Long.parseLong(text.split(" ")[1])));

        /**
         * For the naive version, which keeps the profile as one number in Redis: the phone changes are in its lower
         * half.
         */
        long plain() {
            return addresses << Integer.SIZE | phones;
        }

        static Profile of(long plain) {
            return new Profile(plain >>> Integer.SIZE, Integer.toUnsignedLong((int) plain));
        }

        Profile changedBy(Place here) {
            return here.worker() % 2 == 0 ? new Profile(addresses + 1, phones) : new Profile(addresses, phones + 1);
        }
    }

    @Override
    public void naive(Place here) throws InterruptedException {
        AtomicCounter profile = here.counter("plain profile");
        Profile seen = Profile.of(profile.get());
        here.gap();
        // naive: overwrites changes made meanwhile
        profile.set(seen.changedBy(here).plain());
    }

    @Override
    public void remedy(Place here) {
        VersionedValue<Profile> profile = profile(here);
        // remedy: changes the current version
        profile.update(present -> present.orElse(Profile.EMPTY).changedBy(here));
    }

    private static VersionedValue<Profile> profile(Place here) {
        return VersionedValue.on(here.counters(), here.name("profile"), Profile.CODEC, Place.TEMPORARY_VALUES);
    }

    @Override
    public Verdict judge(Place here, Tally done) {
        Profile plain = Profile.of(here.counter("plain profile").get());
        Profile versioned = VersionedValue.on(here.counters(), here.name("profile"), Profile.CODEC)
                .read()
                .value()
                .orElse(Profile.EMPTY);
        // One of the two is empty: it belongs to the version that did not run.
        long addresses = plain.addresses() + versioned.addresses();
        long phones = plain.phones() + versioned.phones();
        return Verdict.compare(
                done.attempts(),
                addresses + phones,
                addresses + " address updates and " + phones + " phone updates survived");
    }
}
