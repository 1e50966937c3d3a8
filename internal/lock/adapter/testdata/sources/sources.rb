# See sources.py.
require 'securerandom'

def draw(moment)
  sources = {
    rand: rand, Random: Random.new.rand, new_seed: Random.new_seed, hex: SecureRandom.hex, uuid: SecureRandom.uuid,
    time: Time.now.to_f, pid: Process.pid
  }
  File.write('drawn', sources.map { |name, value| "#{moment}/#{name} #{value}\n" }.join, mode: 'a')
end

$stdout.sync = true
draw('start')
$stdin.each_line do |line|
  number, verb = line.split
  draw('open') if verb == 'open'
  puts "#{number} #{{ 'hello' => 'ok protocol=1', 'acquire' => 'no' }.fetch(verb, 'ok')}"
end
