# The job class for `sidekiq`. As a program, it enqueues the jobs.
require "sidekiq"

class Draw
  include Sidekiq::Job

  def perform
    sleep 1
    puts "drew #{Sidekiq.redis { |db| db.incr("number") }}"
  end
end

if $PROGRAM_NAME == __FILE__
  Draw.perform_async
  Draw.perform_in(1)
end
