package dev.holdfast;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;
import dev.holdfast.lock.architecture.OneWayToBlock;
import dev.holdfast.lock.architecture.OneWayToLog;

@ArchTag("long")
@AnalyzeClasses(
        cacheMode = CacheMode.PER_CLASS,
        packages = "dev.holdfast",
        importOptions = ArchitectureTest.ThisModule.class)
class ArchitectureTest {

    /** The other modules check themselves. */
    static final class ThisModule implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return location.contains("/holdfast/target/classes/");
        }
    }

    @ArchTest
    static final ArchRule loggingNeverBlocks = OneWayToLog.RULE;

    @ArchTest
    static final ArchRule threadsWaitInOneWay = OneWayToBlock.exceptFor();
}
