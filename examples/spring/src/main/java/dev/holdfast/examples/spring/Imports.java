package dev.holdfast.examples.spring;

import dev.holdfast.spring.Locked;
import dev.holdfast.spring.OnBusy;
import java.io.BufferedReader;
import java.io.Reader;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Receives price lists. A second upload for the same supplier gets 409 from any instance while the first is running. */
@RestController
@Profile("production")
public class Imports {

    /** Holds the supplier's lock for as long as the upload lasts. */
    @PostMapping("/imports/{supplier}")
    @Locked(value = "import:#{#supplier}", onBusy = OnBusy.THROW)
    public String receive(@PathVariable long supplier, Reader prices) {
        return "received " + new BufferedReader(prices).lines().count() + " prices";
    }
}
