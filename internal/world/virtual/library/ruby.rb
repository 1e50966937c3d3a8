# What is random in a Ruby program comes from the seed. Ruby's own seeds mix in the process ID, which differs between
# two runs. RUBYOPT loads this file first.
class << Random
  remove_method :new_seed

  def new_seed
    urandom(16).unpack1('H*').hex
  end
end

Random.prepend(Module.new do
  def initialize(seed = Random.new_seed)
    super
  end
end)

srand(Random.new_seed)
