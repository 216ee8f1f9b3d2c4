# Alerts on what docs/metrics.md lists. Thresholds are meant for a beginning: 1 s to wait, 5 minutes to hold; change them to what
# your locks promise. Which series they need: those of LockMeters, CounterMeters and MeteredTransport. See docs/runbook.md.
#
# They work with scrape intervals of up to a minute, which is Prometheus' default. Prometheus takes the first value of a counter for
# no rise, but a group's first lease may be lost before its first scrape. So the value of a new counter counts whole:
#   (COUNTER unless count_over_time(COUNTER[1h] offset 5m)) or increase(COUNTER[5m])
# New is one that was not there in the hour before: one that comes back after a gap is not.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastLeaseLost
        expr: |
          sum by (job, instance, kind, group, cause) (
            (holdfast_lock_lost_total{cause!="revoked"} unless count_over_time(holdfast_lock_lost_total[1h] offset 5m))
              or increase(holdfast_lock_lost_total{cause!="revoked"}[5m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} lost leases of {{ $labels.group }}'
          description: >-
            In the last 5 minutes about {{ printf "%.0f" $value }} leases of {{ $labels.kind }} {{ $labels.group }} were over
            before {{ $labels.instance }} had given them back ({{ $labels.cause }}). Somebody else may have held them while
            it still worked.
          runbook: docs/runbook.md#holdfastleaselost

      - alert: HoldfastStaleWriteRefused
        expr: |
          sum by (job, instance, gate, group) (
            (holdfast_fence_refused_total unless count_over_time(holdfast_fence_refused_total[1h] offset 5m))
              or increase(holdfast_fence_refused_total[5m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.gate }} refused late writes of {{ $labels.instance }} to {{ $labels.group }}'
          description: >-
            In the last 5 minutes {{ $labels.gate }} refused about {{ printf "%.0f" $value }} writes to {{ $labels.group }}, as a
            newer holder had written before. Nothing was damaged, but {{ $labels.instance }} worked without its lock.
          runbook: docs/runbook.md#holdfaststalewriterefused

      - alert: HoldfastRenewalLate
        expr: |
          max by (job, instance, kind, group) (holdfast_lock_renewal_lag_seconds_max) > 1
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} renews leases of {{ $labels.group }} late'
          description: >-
            A renewal of {{ $labels.kind }} {{ $labels.group }} was sent {{ $value | humanizeDuration }} later than due:
            {{ $labels.instance }} was paused, or its threads are starved. A delay of two thirds of the lease loses it.
          runbook: docs/runbook.md#holdfastrenewallate

      - alert: HoldfastRenewalFailing
        expr: |
          sum by (job, instance, kind, group) (
            (holdfast_lock_renewal_failures_total unless count_over_time(holdfast_lock_renewal_failures_total[1h] offset 5m))
              or increase(holdfast_lock_renewal_failures_total[5m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Renewals of {{ $labels.instance }} fail'
          description: >-
            In the last 5 minutes about {{ printf "%.0f" $value }} renewals of {{ $labels.kind }} {{ $labels.group }} failed.
            Each is retried until its lease expires.
          runbook: docs/runbook.md#holdfastrenewalfailing

      - alert: HoldfastWaitsTooLong
        expr: |
          1 - sum by (job, kind, group) (rate(holdfast_lock_acquire_seconds_bucket{le=~"1(\\.0)?"}[5m]))
            / sum by (job, kind, group) (rate(holdfast_lock_acquire_seconds_count[5m])) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Callers wait too long for {{ $labels.group }}'
          description: >-
            {{ $value | humanizePercentage }} of the calls that acquire {{ $labels.kind }} {{ $labels.group }} take longer
            than 1 s, where 5 % may.
          runbook: docs/runbook.md#holdfastwaitstoolong

      # A leader holds its lock for as long as it likes, and the other candidates wait for it.
      - alert: HoldfastStuckHolder
        expr: |
          (max by (job, instance, kind, group) (holdfast_lock_held_longest_seconds) > 300)
            and on (job, kind, group) (sum by (job, kind, group) (holdfast_lock_waiting) > 0)
            unless on (job, group) (max by (job, group) (holdfast_election_leading))
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} does not release {{ $labels.group }}'
          description: >-
            {{ $labels.instance }} has held a {{ $labels.kind }} of {{ $labels.group }} for {{ $value | humanizeDuration }},
            and somebody waits for one of them.
          runbook: docs/runbook.md#holdfaststuckholder

      - alert: HoldfastNoLeader
        expr: |
          sum by (job, group) (holdfast_election_leading) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Nobody leads {{ $labels.group }}'
          description: >-
            None of the candidates of {{ $labels.job }} has led {{ $labels.group }} for two minutes.
          runbook: docs/runbook.md#holdfastnoleader

      # A server that refuses answers; one that cannot be reached does not. Of the last two scrapes, however far apart: over a longer
      # time the answers of before would outweigh the failures.
      - alert: HoldfastRedisUnreachable
        expr: |
          sum by (job, instance) (irate(holdfast_redis_failures_total{kind=~"unavailable|unknown|unsent"}[5m]))
            > sum by (job, instance) (irate(holdfast_redis_roundtrip_seconds_count[5m]))
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} does not reach Redis'
          description: >-
            More commands of {{ $labels.instance }} fail ({{ $value | humanize }} per second) than are answered. Nothing new
            can be acquired there, and what it holds is lost when the leases are over.
          runbook: docs/runbook.md#holdfastredisunreachable

      # A refusal does not go away by itself, so one is enough.
      - alert: HoldfastRedisRefusing
        expr: |
          sum by (job, instance) (
            (holdfast_redis_failures_total{kind="refused"} unless count_over_time(holdfast_redis_failures_total[1h] offset 5m))
              or increase(holdfast_redis_failures_total{kind="refused"}[5m])
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: 'Redis refuses commands of {{ $labels.instance }}'
          description: >-
            In the last 5 minutes Redis refused about {{ printf "%.0f" $value }} commands of {{ $labels.instance }}: it is out of
            memory, an ACL permission is missing, the password is wrong, or a key has the wrong type.
          runbook: docs/runbook.md#holdfastredisrefusing

      # What callers see, whatever the cause: other commands may succeed meanwhile. A timeout is no failure.
      - alert: HoldfastCallsFailing
        expr: |
          sum by (job, instance, kind, group) (
            (
              holdfast_lock_acquire_seconds_count{outcome=~"unavailable|unknown|failed"}
                unless count_over_time(holdfast_lock_acquire_seconds_count[1h] offset 5m)
            ) or increase(holdfast_lock_acquire_seconds_count{outcome=~"unavailable|unknown|failed"}[5m])
          ) > (
            sum by (job, instance, kind, group) (increase(holdfast_lock_acquire_seconds_count{outcome=~"acquired|timeout"}[5m]))
              or 0 * sum by (job, instance, kind, group) (holdfast_lock_acquire_seconds_count)
          )
          or
          sum by (job, instance, group) (
            (holdfast_counter_failed_total unless count_over_time(holdfast_counter_failed_total[1h] offset 5m))
              or increase(holdfast_counter_failed_total[5m])
          ) > (
            sum by (job, instance, group) (increase(holdfast_counter_combined_calls_sum[5m]))
              or 0 * sum by (job, instance, group) (holdfast_counter_failed_total)
          )
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Most calls of {{ $labels.instance }} for {{ $labels.group }} fail'
          description: >-
            In the last 5 minutes about {{ printf "%.0f" $value }} calls of {{ $labels.instance }} for {{ $labels.group }} ended
            with an exception, more than succeeded.
          runbook: docs/runbook.md#holdfastcallsfailing

      - alert: HoldfastStreamStands
        expr: |
          max by (job, group) (holdfast_sequencer_standing_seconds_max) > 60
        labels:
          severity: warning
        annotations:
          summary: 'A stream of {{ $labels.group }} is stalled'
          description: >-
            Events of {{ $labels.group }} have waited for {{ $value | humanizeDuration }} for an earlier one, which is missing or
            cannot be handled.
          runbook: docs/runbook.md#holdfaststreamstands

      - alert: HoldfastLeaseAbandoned
        expr: |
          sum by (job, instance, kind, group) (
            (holdfast_lock_abandoned_total unless count_over_time(holdfast_lock_abandoned_total[1h] offset 1h))
              or increase(holdfast_lock_abandoned_total[1h])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} forgets leases of {{ $labels.group }}'
          description: >-
            In the last hour about {{ printf "%.0f" $value }} leases of {{ $labels.kind }} {{ $labels.group }} were garbage collected
            without a release: others had to wait until they expired.
          runbook: docs/runbook.md#holdfastleaseabandoned
