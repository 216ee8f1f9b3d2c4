package com.alibaba.csp.sentinel;

import java.util.List;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;

/** Replaces Alibaba Sentinel's aspect, which the starter recognises by its package. */
@Aspect
public class FakeSentinelAspect {

    private final List<String> events;

    public FakeSentinelAspect(List<String> events) {
        this.events = events;
    }

    @Around("execution(* pay(..))")
    public Object count(ProceedingJoinPoint call) throws Throwable {
        events.add("breaker");
        return call.proceed();
    }
}
